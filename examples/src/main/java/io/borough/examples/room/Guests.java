package io.borough.examples.room;

import io.borough.error.HandlerException;
import io.borough.web.BoroughWeb;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.UUID;

/**
 * Stands in for an application's login. Anybody may enter, and has a secret: a browser in a cookie, and a program as
 * its bearer token. A guest's name is a hash of that secret, so every process knows it, and no other guest can use it.
 */
final class Guests {
  private static final String COOKIE = "guest";
  private static final String BEARER = "Bearer ";
  private static final int NAME_BYTES = 8;

  private Guests() {}

  /** Gives a browser a secret, unless it has one. */
  static void admit(RoutingContext web) {
    if (web.request().getCookie(COOKIE) == null) {
      web.response().addCookie(Cookie.cookie(COOKIE, UUID.randomUUID().toString())
          .setPath("/").setHttpOnly(true).setSameSite(CookieSameSite.LAX));
    }
    web.next();
  }

  /** Names the guest as the principal of a request, and refuses a request without a secret. */
  static void identify(RoutingContext web) {
    String authorization = web.request().getHeader(HttpHeaders.AUTHORIZATION);
    Cookie cookie = web.request().getCookie(COOKIE);
    String secret = authorization != null && authorization.startsWith(BEARER)
        ? authorization.substring(BEARER.length()) : cookie == null ? null : cookie.getValue();
    if (secret == null) {
      web.fail(new HandlerException(401, "NO_USER", "open the room's page first, or send a bearer token"));
    } else {
      BoroughWeb.setUser(web, nameOf(secret));
      web.next();
    }
  }

  static String nameOf(String secret) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8));
      return "guest-" + HexFormat.of().formatHex(hash, 0, NAME_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
