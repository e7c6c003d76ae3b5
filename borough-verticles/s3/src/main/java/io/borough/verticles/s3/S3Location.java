package io.borough.verticles.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What an {@code s3:} URI names. No refusal repeats a value of the URI, since somebody may have put a secret there.
 *
 * @param prefix the beginning of all keys: empty, or ending with a slash
 * @param region null when the SDK's settings decide
 * @param endpoint null when the SDK's settings decide
 * @param pathStyle whether a request names the bucket in its path, and not in its host
 */
record S3Location(String bucket, String prefix, String region, URI endpoint, boolean pathStyle) {
  private static final List<String> PARAMETERS = List.of("region", "endpoint", "pathStyle");
  private static final String CREDENTIALS = "credentials come from the AWS SDK's settings, such as AWS_ACCESS_KEY_ID"
      + " and AWS_SECRET_ACCESS_KEY";
  private static final int MAX_PREFIX_BYTES = 800; // a key has up to 1,024 bytes, and an object's name about 100

  /** Reads a URI, or throws an {@link IllegalArgumentException} that says what is wrong with it. */
  static S3Location parse(URI uri) {
    String bucket = uri.getRawAuthority();
    require(bucket != null, "names no bucket; give s3://bucket/prefix");
    require(!bucket.contains("@"), "must have no user or password; " + CREDENTIALS);
    require(bucket.matches("[a-z0-9][a-z0-9._-]{1,61}[a-z0-9]"), "the name of a bucket has 3 to 63 small letters,"
        + " digits, dots, hyphens and underscores; a server is named by the parameter endpoint");
    require(uri.getRawFragment() == null, "must have no fragment (#)");
    Map<String, String> parameters = parameters(uri.getRawQuery());
    String region = parameters.get("region");
    require(region == null || region.matches("[A-Za-z0-9-]{1,63}"), "region must be a name such as eu-west-1");
    String pathStyle = parameters.getOrDefault("pathStyle", "false");
    require(pathStyle.matches("true|false"), "pathStyle must be true or false");
    String endpoint = parameters.get("endpoint");
    return new S3Location(bucket, prefix(uri.getPath()), region, endpoint == null ? null : endpoint(endpoint),
        pathStyle.equals("true"));
  }

  private static String prefix(String path) {
    if (path.isEmpty() || path.equals("/")) {
      return "";
    }
    String prefix = path.substring(1) + (path.endsWith("/") ? "" : "/");
    require(Stream.of(prefix.substring(0, prefix.length() - 1).split("/", -1))
        .noneMatch(segment -> segment.matches("\\.{0,2}")), "the prefix must have no segment that is empty, . or ..");
    require(prefix.chars().noneMatch(Character::isISOControl), "the prefix must have no control character");
    require(prefix.getBytes(UTF_8).length <= MAX_PREFIX_BYTES, "the prefix may have " + MAX_PREFIX_BYTES + " bytes");
    return prefix;
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new HashMap<>();
    for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
      String[] pair = parameter.split("=", 2);
      boolean looksLikeName = pair.length == 2 && pair[0].matches("[A-Za-z_-]{1,24}");
      require(PARAMETERS.contains(pair[0]), "has an unknown parameter" + (looksLikeName ? " " + pair[0] : "")
          + "; there are " + String.join(", ", PARAMETERS) + ", and " + CREDENTIALS);
      require(pair.length == 2, pair[0] + " has no value");
      require(parameters.put(pair[0], URLDecoder.decode(pair[1].replace("+", "%2B"), UTF_8)) == null,
          pair[0] + " is given twice");
    }
    return parameters;
  }

  private static URI endpoint(String text) {
    String rule = "endpoint must be a URL such as https://host:9000, without user, password, query or fragment";
    try {
      URI url = new URI(text);
      require(text.matches("https?://[^@?#]+") && url.getHost() != null && url.getPort() <= 65_535, rule);
      return url;
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(rule); // without the cause, whose message has the text
    }
  }

  private static void require(boolean holds, String rule) {
    if (!holds) {
      throw new IllegalArgumentException(rule);
    }
  }

  /** Returns the key of an object. */
  String key(String name) {
    return prefix + name;
  }

  @Override
  public String toString() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
  }
}
