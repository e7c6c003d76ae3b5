/** The console in Chromium, against node processes. Thread: the test's. */
package io.borough.verticles.console;
