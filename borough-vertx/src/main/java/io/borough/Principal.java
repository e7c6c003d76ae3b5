package io.borough;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The user or program on whose behalf a call is made. The gateway names the client that it has authenticated; an
 * application names its own user by {@code BoroughWeb.requestOptions} or {@link
 * io.borough.options.RequestOptions#setPrincipal}. It travels beside a call's payload, so no header sets or shows it.
 *
 * <p>A turn's requests have the turn's principal. Its messages, timers and tasks store only the name.
 *
 * <p>Immutable.
 */
public final class Principal {
  private static final int MAX_NAME_BYTES = 256;
  private static final int MAX_CLAIMS_BYTES = 8 * 1_024; // more than the largest token that the gateway accepts has
  private static final String NO_CLAIMS = "{}";

  private final String name;
  private final String claims;

  private Principal(String name, String claims) {
    if (name == null || name.isEmpty() || utf8Length(name) > MAX_NAME_BYTES
        || name.codePoints().anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
      throw refused("name is UTF-8 of 1 to " + MAX_NAME_BYTES + " bytes, without control characters");
    } else if (utf8Length(claims) > MAX_CLAIMS_BYTES) {
      throw refused("claims have " + utf8Length(claims) + " bytes as JSON; at most " + MAX_CLAIMS_BYTES);
    }
    this.name = name;
    this.claims = claims;
  }

  /**
   * Makes a principal without claims.
   *
   * @param name 1 to 256 bytes of UTF-8, without control characters
   * @return the principal
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT}
   */
  public static Principal of(String name) {
    return new Principal(name, NO_CLAIMS);
  }

  /**
   * Makes a principal with claims.
   *
   * @param name as {@link #of(String)} takes it
   * @param claims what else is known of the caller, such as roles; at most 8 KiB as JSON. They are copied
   * @return the principal
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT}
   */
  public static Principal of(String name, JsonObject claims) {
    if (claims == null) {
      throw refused("claims are null");
    }
    String encoded;
    try {
      encoded = claims.encode();
    } catch (RuntimeException e) { // whatever Jackson or a value's getter throws
      throw refused("claims have no JSON form: " + Failures.messageOf(e));
    }
    return new Principal(name, encoded);
  }

  /**
   * Makes a principal that another node has sent. For nodes, not for applications.
   *
   * @param name as {@link #of(String)} takes it
   * @param claims what {@link #encodedClaims} has returned
   * @return the principal
   * @hidden
   */
  public static Principal received(String name, String claims) {
    return new Principal(name, claims);
  }

  /** {@return the name; from the gateway that of the token or the certificate, or the {@code sub} of a web token} */
  public String name() {
    return name;
  }

  /**
   * Returns what else is known of the caller: from the gateway, all claims of a JSON web token.
   *
   * @return a new object; empty for messages, timers and tasks, which store no claims
   */
  public JsonObject claims() {
    return new JsonObject(claims);
  }

  /**
   * Returns the claims as they travel. For nodes, not for applications.
   *
   * @return the text of a JSON object
   * @hidden
   */
  public String encodedClaims() {
    return claims;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Principal that && name.equals(that.name)
        && (claims.equals(that.claims) || claims().equals(that.claims()));
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  /** Returns the name. Claims do not belong into logs. */
  @Override
  public String toString() {
    return name;
  }

  private static int utf8Length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static RuntimeException refused(String why) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure("a principal's " + why));
  }
}
