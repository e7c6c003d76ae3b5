/**
 * The records of erasures in a store, and the sweep for what an erased partition has left outside its keys. Start
 * reading at {@code ErasureTable}.
 *
 * <p>Threads: the thread that applies entries changes the records, and the storage's workers read them.
 */
package io.borough.verticles.storage.erasure;
