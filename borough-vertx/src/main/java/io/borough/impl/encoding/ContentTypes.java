package io.borough.impl.encoding;

/** The content types that bodies have by default. */
public final class ContentTypes {
  static final String JSON = "application/json";
  static final String TEXT = "text/plain;charset=utf-8";
  public static final String OCTET_STREAM = "application/octet-stream";

  private ContentTypes() {}
}
