package io.borough.impl.http.route;

import io.borough.error.ErrorCode;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.MimeMapping;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Keeps what users have sent from running as a page, and the pages of other sites from acting for a visitor. */
final class BrowserRules {
  static final String OCTET_STREAM = "application/octet-stream";

  /** Has no plus sign, and so no kind of XML, which may have scripts. */
  private static final Pattern MEDIA = Pattern.compile("(audio|video|image)/[\\w.-]+");
  private static final Set<String> DATA =
      Set.of("text/plain", "text/vtt", "application/x-subrip", "application/json", "application/vnd.apple.mpegurl");
  /** The types that Vert.x does not know, by extension. */
  private static final Map<String, String> FURTHER = Map.of(".vtt", "text/vtt", ".opus", "audio/ogg",
      ".m4b", "audio/mp4", ".m4s", "video/iso.segment", ".ts", "video/mp2t", ".avif", "image/avif",
      ".apng", "image/apng", ".heic", "image/heic", ".heif", "image/heif", ".jxl", "image/jxl");
  private static final Pattern DEFAULT_PORT = Pattern.compile(":(-1|80|443)$");
  private static final String POLICY = "Content-Security-Policy";

  private BrowserRules() {}

  /** Returns the content type that a name's extension suggests, if a browser runs nothing in it. */
  static String harmlessTypeOf(String name) {
    String extension = name.substring(Math.max(0, name.lastIndexOf('.'))).toLowerCase(Locale.ROOT);
    String type = FURTHER.getOrDefault(extension, MimeMapping.mimeTypeForFilename(extension));
    if (type == null || !MEDIA.matcher(type).matches() && !DATA.contains(type)) {
      return OCTET_STREAM;
    }
    return type.startsWith("text/") ? type + "; charset=utf-8" : type;
  }

  /** Forbids a browser to guess another type, and to run scripts. A browser's own player fails in a sandbox. */
  static void confine(HttpServerResponse response, String contentType) {
    response.putHeader("X-Content-Type-Options", "nosniff");
    if (!MEDIA.matcher(contentType).matches()) {
      response.headers().add(POLICY, "sandbox");
    }
  }

  /**
   * Throws {@code ORIGIN_REFUSED} for a page of another origin, unless a {@code CorsHandler} has let it in. Browsers
   * send a form or open a WebSocket with the visitor's cookies, and without asking the server first.
   */
  static void checkOrigin(HttpServerRequest request) {
    String origin = request.getHeader(HttpHeaders.ORIGIN);
    String allowed = request.response().headers().get(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN);
    boolean anonymous =
        !request.headers().contains(HttpHeaders.COOKIE) && !request.headers().contains(HttpHeaders.AUTHORIZATION);
    if (origin != null && !origin.equals(allowed) && !("*".equals(allowed) && anonymous) && !isOwn(request, origin)) {
      throw ErrorCode.ORIGIN_REFUSED.failure("a page of another origin needs a CorsHandler that names the origin");
    }
  }

  private static boolean isOwn(HttpServerRequest request, String origin) {
    String site = request.getHeader("Sec-Fetch-Site");
    if (site != null || request.authority() == null) {
      return "same-origin".equals(site);
    }
    String host = DEFAULT_PORT.matcher(request.authority().host() + ":" + request.authority().port()).replaceFirst("");
    String page = DEFAULT_PORT.matcher(origin).replaceFirst("");
    return page.equalsIgnoreCase("https://" + host) // a proxy may have ended TLS
        || !request.isSSL() && page.equalsIgnoreCase("http://" + host);
  }
}
