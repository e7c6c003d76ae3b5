package io.borough.verticles.gateway.syntax;

import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** The header in which a client repeats its path, so that the gateway notices a proxy that has changed the path. */
public final class IntendedPath {
  /** Released gateways ignore this name; they would refuse {@code Borough-}, and pass {@code X-} to handlers. */
  public static final String HEADER = "Intended-Path";

  /** What the user is told. The command line of every release recognizes a gateway's refusal by this whole text. */
  public static final String CHANGED = "a proxy changes the paths of requests, or the URL has a wrong prefix. "
      + "Nothing was done, because the request could reach another partition or key; see docs/operating/proxy.md";

  private IntendedPath() {}

  /** Returns the header's value for the decoded segments of a path. */
  public static String of(List<byte[]> segments) {
    return segments.stream().map(Base64.getUrlEncoder().withoutPadding()::encodeToString)
        .collect(Collectors.joining("/", "/", ""));
  }
}
