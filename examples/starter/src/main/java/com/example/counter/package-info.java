/** Replicated counters behind an HTTP server. Start reading at {@link com.example.counter.Main}. */
package com.example.counter;
