package io.borough.verticles.backup.store;

import java.net.URI;

/** Opens the stores of one scheme of URIs. Found by {@link java.util.ServiceLoader}. */
public interface BackupStoreProvider {
  /** Returns the scheme in lower case, such as {@code s3}. */
  String scheme();

  /**
   * Returns the store of a URI. Connects to nothing yet.
   *
   * @throws IllegalArgumentException when the URI names no such store; the message says why, and has no secret
   */
  BackupStore open(URI uri);
}
