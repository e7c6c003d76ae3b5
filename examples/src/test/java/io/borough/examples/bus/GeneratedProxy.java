package io.borough.examples.bus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** Runs Vert.x's code generator on an interface, as an application's build would. */
final class GeneratedProxy {
  private GeneratedProxy() {}

  /** Compiles {@code shop.Till}, its generated proxy, its actor, and a caller that reports what the proxy returns. */
  static URLClassLoader compile(Path folder) throws IOException {
    Path sources = Files.createDirectories(folder.resolve("shop"));
    Path info = Files.writeString(sources.resolve("package-info.java"),
        "@io.vertx.codegen.annotations.ModuleGen(name = \"shop\", groupPackage = \"shop\") package shop;");
    String head = "package shop; import io.vertx.core.*; import io.vertx.core.json.*; import java.util.*;";
    Path till = Files.writeString(sources.resolve("Till.java"), head + """
        @io.vertx.codegen.annotations.ProxyGen
        public interface Till {
          void add(String item, int cents);
          Future<Long> total();
          Future<List<String>> reversed(List<String> items);
          Future<JsonObject> same(JsonObject json);
          Future<Map<String, Double>> prices(String item);
          Future<Character> upper(char letter);
          Future<Void> refuse();
        }
        """);
    Path actor = Files.writeString(sources.resolve("TillActor.java"), head + """
        import static io.vertx.core.Future.succeededFuture;
        public class TillActor extends io.borough.ServiceActor implements Till {
          private final io.borough.Value<Long> total = declareValue("total", Long.class, 0L);
          public void add(String item, int cents) { total.update(before -> before + cents); }
          public Future<Long> total() { return succeededFuture(total.get()); }
          public Future<List<String>> reversed(List<String> items) {
            return succeededFuture(List.of(items.get(1), items.get(0)));
          }
          public Future<JsonObject> same(JsonObject json) { return succeededFuture(json); }
          public Future<Map<String, Double>> prices(String item) { return succeededFuture(Map.of(item, 1.5)); }
          public Future<Character> upper(char letter) { return succeededFuture(Character.toUpperCase(letter)); }
          public Future<Void> refuse() { throw new io.borough.error.HandlerException(409, "CLOSED", "closed"); }

          public static Future<String> run(io.borough.Borough node, Vertx vertx) {
            Till till = new TillVertxEBProxy(vertx, "till");
            return node.deployService("till/*", Till.class, TillActor::new, new DeploymentOptions())
                .compose(deployed -> node.expose("till", "till/1")).compose(exposed -> {
                  till.add("tea", 3);
                  till.add(null, 4);
                  return Future.all(List.of(till.total().map(sum -> sum + 0L), till.reversed(List.of("a", "b")),
                      till.same(JsonObject.of("a", 1)), till.prices("tea"), till.upper('q'), till.refuse().map(0)
                          .otherwise(cause -> ((io.vertx.core.eventbus.ReplyException) cause).failureCode())));
                }).map(all -> all.list().toString());
          }
        }
        """);
    return compile(folder, List.of(info, till, actor), "-parameters");
  }

  /** Compiles source files and what the generator makes of them into a folder. */
  static URLClassLoader compile(Path folder, List<Path> sources, String... flags) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(flags));
    arguments.addAll(List.of("-processor", "io.vertx.codegen.processor.Processor", "-cp",
        System.getProperty("java.class.path"), "-d", folder.toString()));
    sources.forEach(source -> arguments.add(source.toString()));
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
    assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}, GeneratedProxy.class.getClassLoader());
  }
}
