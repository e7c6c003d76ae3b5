package io.borough.impl.client.bus;

import io.borough.ExposedAddress;
import io.borough.Principal;
import io.borough.error.ErrorCode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Carries a user's name from a bridge to an exposed address of the same process, in a header that only this process can
 * make: it is signed with a random key, for one address and one partition. Thread: any.
 */
public final class BridgeTickets {
  static final String HEADER = "borough-ticket";
  private static final String ALGORITHM = "HmacSHA256";

  private BridgeTickets() {}

  /** Loaded with the first ticket, so that a process without a bridge draws no key. */
  private static final class Secret {
    private static final byte[] KEY = new byte[32];

    static {
      new SecureRandom().nextBytes(KEY);
    }
  }

  /**
   * Checks a browser's message to an exposed address, and names its user in it.
   *
   * @param message as a bridge's event has it; changed
   * @param user null for nobody
   * @return whether the message names one partition, which is permitted
   */
  public static boolean admit(JsonObject message, ExposedAddress to, Principal user, Predicate<String> permitted) {
    JsonObject headers = message.getValue("headers") instanceof JsonObject given ? given : new JsonObject();
    headers.fieldNames().removeIf(HEADER::equalsIgnoreCase);
    List<String> named = headers.fieldNames().stream().filter("partition"::equalsIgnoreCase)
        .map(name -> String.valueOf(headers.getValue(name))).toList();
    String partition = partitionOf(to.pattern(), named.isEmpty() ? null : named.get(0));
    if (named.size() > 1 || partition == null || !permitted.test(partition)) {
      return false;
    }
    headers.fieldNames().removeIf(BusRequest.PARTITION::equalsIgnoreCase); // also by letters that the bus tells apart
    headers.put(BusRequest.PARTITION, partition);
    String name = user == null ? "" : user.name();
    headers.put(HEADER, ticket(base64(name.getBytes(StandardCharsets.UTF_8)), to.address(), partition));
    message.put("headers", headers);
    return true;
  }

  /** Returns the partition of a message: that of its header, or the only one of the pattern, or null. */
  static String partitionOf(String pattern, String header) {
    return header != null || pattern.endsWith("*") ? header : pattern;
  }

  /** Returns the principal of a ticket; null for nobody. Throws when this process has not made the ticket. */
  static Principal principalOf(String ticket, String address, String partition) {
    if (ticket == null) {
      return null;
    }
    String name = ticket.substring(ticket.indexOf('.') + 1);
    if (!MessageDigest.isEqual(ticket.getBytes(StandardCharsets.UTF_8),
        ticket(name, address, partition).getBytes(StandardCharsets.UTF_8))) {
      throw ErrorCode.UNAUTHORIZED.failure("the header " + HEADER + " is not from a bridge of this process");
    }
    return name.isEmpty() ? null
        : Principal.of(new String(Base64.getUrlDecoder().decode(name), StandardCharsets.UTF_8));
  }

  private static String ticket(String encodedName, String address, String partition) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(Secret.KEY, ALGORITHM));
      byte[] signed = JsonArray.of(encodedName, address, partition).toBuffer().getBytes();
      return base64(mac.doFinal(signed)) + "." + encodedName;
    } catch (GeneralSecurityException e) { // every Java has the algorithm
      throw new IllegalStateException(e);
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
