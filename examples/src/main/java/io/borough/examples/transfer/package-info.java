/** Messages between partitions: accounts whose transfers neither lose nor make money. */
package io.borough.examples.transfer;
