/** Exchange rates: a singleton polls them, a nightly job closes each day, and a lock guards an import. */
package io.borough.examples.rates;
