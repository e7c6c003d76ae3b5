/** A saga of messages, tasks and a timer: orders that reserve stock, are paid over HTTP, and lapse. */
package io.borough.examples.shop;
