/**
 * Parses the JSON that people write to configure a node, its access rules and the test kit.
 *
 * <p>Threads: any. Start reading at {@code SettingsJson}.
 */
package io.borough.verticles.settings;
