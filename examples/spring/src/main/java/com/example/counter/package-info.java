/** A Spring Boot application with a Borough node inside. Start reading at {@link com.example.counter.Application}. */
package com.example.counter;
