/** Replicated counters behind an HTTP server. Start reading at {@link com.example.counter.MainVerticle}. */
package com.example.counter;
