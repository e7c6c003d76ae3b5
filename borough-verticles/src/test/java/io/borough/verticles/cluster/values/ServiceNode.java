package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;

import io.borough.ServiceActor;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.DeploymentOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The shared node, with calls of services. Each service has the partition of its interface's name. */
final class ServiceNode extends SharedNode {
  private String url;
  private HttpApi http;

  @Override
  public void beforeAll(ExtensionContext context) {
    super.beforeAll(context);
    url = "http://127.0.0.1:" + httpPort();
    http = new HttpApi(url);
  }

  HttpApi http() {
    return http;
  }

  /** Returns a header of the response to a GET, or null. */
  String header(String path, String name) {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()
        .sendAsync(HttpRequest.newBuilder(URI.create(url + path)).build(), HttpResponse.BodyHandlers.discarding())
        .join().headers().firstValue(name).orElse(null);
  }

  /** Deploys a service, and returns it as Java calls it. */
  <S, A extends ServiceActor> S deploy(Class<S> service, Class<? super A> served, Supplier<A> actor) {
    await(borough().deployService(service.getSimpleName(), served, actor, new DeploymentOptions()));
    return borough().service(service, service.getSimpleName());
  }

  /** Calls a method over HTTP. */
  HttpApi.Answer call(Class<?> service, String method, String json) {
    return post(service.getSimpleName(), json, "Borough-Method", method, "Content-Type", "application/json");
  }

  HttpApi.Answer post(String partition, String body, String... headers) {
    return http.send("POST", "/partitions/" + partition + "/requests", body, headers);
  }
}
