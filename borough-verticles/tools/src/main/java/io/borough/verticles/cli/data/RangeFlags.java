package io.borough.verticles.cli.data;

import io.borough.verticles.cli.http.RequestUri;
import picocli.CommandLine.Option;

/** The flags that bound a range of keys. */
final class RangeFlags {
  @Option(names = "--gt", paramLabel = "KEY", description = "Only keys after this one.")
  private String gt;

  @Option(names = "--gte", paramLabel = "KEY", description = "Only this key and keys after it; overrides --gt.")
  private String gte;

  @Option(names = "--lt", paramLabel = "KEY", description = "Only keys before this one.")
  private String lt;

  @Option(names = "--lte", paramLabel = "KEY", description = "Only this key and keys before it; overrides --lt.")
  private String lte;

  RequestUri addTo(RequestUri uri) {
    return uri.parameter("gt", gt).parameter("gte", gte).parameter("lt", lt).parameter("lte", lte);
  }
}
