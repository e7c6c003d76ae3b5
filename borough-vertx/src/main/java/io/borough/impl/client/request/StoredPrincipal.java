package io.borough.impl.client.request;

import io.borough.Principal;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;

/**
 * The principal of a stored message, timer or task: its name, which is left out for nobody unless fields follow it.
 * Clients of level 10 do not read that field, and no payload or header can make it. Claims are not stored: they are
 * personal data, and may no longer be true when the turn runs.
 *
 * <p>Thread: any.
 */
public final class StoredPrincipal {
  private StoredPrincipal() {}

  public static WireWriter write(WireWriter wire, Principal principal) {
    return principal == null ? wire : wire.text(principal.name());
  }

  /** Writes a principal that further fields follow, and so a null text for nobody. */
  public static WireWriter writeBeforeMore(WireWriter wire, Principal principal) {
    return wire.nullableText(principal == null ? null : principal.name());
  }

  public static Principal read(WireReader wire) {
    String name = wire.remaining() == 0 ? null : wire.nullableText();
    return name == null ? null : HandlerRequest.principalOf(name, "{}");
  }
}
