package io.borough.verticles.s3;

import io.borough.verticles.backup.store.BackupStore;
import io.borough.verticles.backup.store.BackupStoreProvider;
import io.borough.verticles.logging.LibraryLogs;
import java.net.URI;

/**
 * Opens the stores of URIs such as {@code s3://bucket/prefix?region=eu-west-1}. The parameters are {@code region},
 * {@code endpoint} and {@code pathStyle}, and all are optional. Credentials come from the default chain of the AWS SDK.
 */
public final class S3StoreProvider implements BackupStoreProvider {
  /** Creates the provider, for {@link java.util.ServiceLoader}. */
  public S3StoreProvider() {}

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public BackupStore open(URI uri) {
    LibraryLogs.AWS_SDK.quiet();
    return new S3Store(S3Location.parse(uri), S3Limits.DEFAULT);
  }
}
