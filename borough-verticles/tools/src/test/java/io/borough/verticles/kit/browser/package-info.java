/**
 * A real Chromium for the tests of pages. A test class carries {@link io.borough.verticles.kit.browser.NeedsBrowser},
 * and starts a {@link io.borough.verticles.kit.browser.Browser}. Thread: the test's.
 */
package io.borough.verticles.kit.browser;
