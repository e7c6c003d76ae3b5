package io.borough.web;

import io.borough.impl.client.service.ServiceDescription;
import io.vertx.core.json.JsonObject;

/**
 * Describes a typed service for callers in other languages. Needs jackson-databind, and not Vert.x Web.
 *
 * <pre>{@code
 * Files.writeString(Path.of("cart.json"), OpenApi.of(Cart.class).encodePrettily());
 * }</pre>
 */
public final class OpenApi {
  private OpenApi() {}

  /**
   * Returns the OpenAPI 3.1 document of a service, with one route of the gateway for each method that requests may
   * call. The same interface and the same settings of Jackson give the same document. A type with a custom serializer
   * gets a schema that allows any value, and a warning is logged. Loads classes, so do not call it on an event loop.
   *
   * @param service the service's interface
   * @return a new document
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface cannot be a service
   */
  public static JsonObject of(Class<?> service) {
    return ServiceDescription.openApi(service);
  }
}
