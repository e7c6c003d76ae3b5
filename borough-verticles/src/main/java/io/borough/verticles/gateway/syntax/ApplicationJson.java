package io.borough.verticles.gateway.syntax;

import io.borough.impl.message.StatusMessages.AddressFigures;
import io.borough.impl.message.StatusMessages.ApplicationFigures;
import io.borough.impl.message.StatusMessages.HandlerFigures;
import io.borough.impl.message.StatusMessages.SendLoss;
import io.borough.verticles.access.Permission;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Writes a node's handlers, streams, addresses and workflows, without the patterns beyond a client's prefixes. */
final class ApplicationJson {
  private ApplicationJson() {}

  /** Returns further fields of a node in {@code GET /status}. */
  static JsonObject of(ApplicationFigures figures, BiPredicate<Permission, String> allows) {
    Predicate<String> isShown = pattern -> allows.test(Permission.VIEW, pattern.replace("*", ""));
    return new JsonObject()
        .put("handlers",
            array(figures.handlers().stream().filter(each -> isShown.test(each.pattern())).map(ApplicationJson::of)))
        .put("streamsSending", figures.streamsSending()).put("streamsReceiving", figures.streamsReceiving())
        .put("addresses",
            array(figures.addresses().stream().filter(each -> isShown.test(each.pattern())).map(ApplicationJson::of)))
        .put("lostSends", figures.lostSends()).put("losses", array(figures.losses().stream().map(ApplicationJson::of)))
        .put("workflows", array(figures.workflows().stream().filter(isShown)));
  }

  private static JsonObject of(HandlerFigures handler) {
    return JsonObject.of("pattern", handler.pattern(), "class", handler.className(), "instances", handler.instances(),
        "openRequests", handler.openRequests(), "requests", handler.requests(), "failures", handler.failures());
  }

  private static JsonObject of(AddressFigures exposed) {
    return JsonObject.of("address", exposed.address(), "pattern", exposed.pattern(),
        "queuedSends", exposed.queuedSends());
  }

  private static JsonObject of(SendLoss loss) {
    return JsonObject.of("address", loss.address(), "count", loss.count(), "ageMs", loss.ageMs(), "code", loss.code());
  }

  private static JsonArray array(Stream<?> items) {
    return new JsonArray(items.toList());
  }
}
