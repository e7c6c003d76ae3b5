/** An invoice that is paid by a durable task. */
package io.borough.examples.invoice;
