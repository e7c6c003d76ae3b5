package io.borough.examples.bus;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The sources of {@code @ProxyGen} services that have every kind of type which the generator allows. */
final class ProxiedServices {
  /** For each of these, the service {@code Echo} has a method of that name which returns its argument. */
  static final Map<String, String> ECHOED = new TreeMap<>(Map.ofEntries(Map.entry("text", "String"),
      Map.entry("tiny", "Byte"), Map.entry("small", "Short"), Map.entry("large", "Long"), Map.entry("single", "Float"),
      Map.entry("real", "Double"), Map.entry("flag", "Boolean"), Map.entry("letter", "Character"),
      Map.entry("size", "Size"), Map.entry("bytes", "Buffer"), Map.entry("object", "JsonObject"),
      Map.entry("array", "JsonArray"), Map.entry("price", "Price"), Map.entry("basket", "Basket"),
      Map.entry("longList", "List<Long>"), Map.entry("longSet", "Set<Long>"), Map.entry("longMap", "Map<String, Long>"),
      Map.entry("shorts", "List<Short>"), Map.entry("floats", "List<Float>"), Map.entry("reals", "Set<Double>"),
      Map.entry("letters", "List<Character>"), Map.entry("letterMap", "Map<String, Character>"),
      Map.entry("texts", "List<String>"), Map.entry("objects", "List<JsonObject>"),
      Map.entry("arrayMap", "Map<String, JsonArray>"), Map.entry("buffers", "List<Buffer>"),
      Map.entry("prices", "List<Price>"), Map.entry("priceMap", "Map<String, Price>")));

  private static final String HEAD = """
      package both; import io.vertx.core.*; import io.vertx.core.buffer.Buffer; import io.vertx.core.json.*;
      import io.vertx.codegen.annotations.*; import io.vertx.serviceproxy.ServiceException; import java.util.*;
      import static io.vertx.core.Future.*;
      """;

  private static final Map<String, String> CLASSES = Map.of("Size", """
      public enum Size { @com.fasterxml.jackson.annotation.JsonProperty("xl") LARGE }
      """, "Price", """
      @DataObject public class Price {
        public int unitPrice;
        public Price() {}
        public Price(JsonObject json) { unitPrice = json.getInteger("unit_price", 0); }
        public JsonObject toJson() { return JsonObject.of("unit_price", unitPrice); }
        public String toString() { return "price " + unitPrice; }
      }
      """, "Basket", """
      @DataObject public class Basket {
        public Price top;
        public Basket() {}
        public Basket(JsonObject json) { top = new Price(json.getJsonObject("top")); }
        public JsonObject toJson() { return JsonObject.of("top", top.toJson()); }
        public String toString() { return "basket with " + top; }
      }
      """, "Coupon", """
      @DataObject public class Coupon {
        private final int off;
        public Coupon(JsonObject json) { off = json.getInteger("cents_off"); }
        public JsonObject toJson() { return JsonObject.of("cents_off", off); }
        public String toString() { return "coupon " + off; }
      }
      """, "Desk", """
      @ProxyGen public interface Desk {
        @Fluent Desk note(String word);
        Future<String> notes();
        Future<Coupon> coupon(Coupon value);
        Future<List<Coupon>> coupons(List<Coupon> value);
        @ProxyClose void close();
      }
      """, "DeskActor", """
      public class DeskActor extends io.borough.ServiceActor implements Desk {
        private String notes = "";
        public Desk note(String word) { notes += word; return this; }
        public Future<String> notes() { return succeededFuture(notes); }
        public Future<Coupon> coupon(Coupon value) { return succeededFuture(value); }
        public Future<List<Coupon>> coupons(List<Coupon> value) { return succeededFuture(value); }
        public void close() {}
      }
      """);

  /** Services of which a proxy cannot call the method {@code odd}, and what they need. */
  private static final Map<String, String> ODD = Map.of("Defaulted", """
      @ProxyGen public interface Defaulted { Future<String> even(); default Future<String> odd() { return even(); } }
      """, "Renamed", """
      @ProxyGen public interface Renamed {
        @io.borough.MethodName("old") Future<String> odd();
        @io.borough.MethodName("odd") Future<String> odder();
      }
      """, "Nested", """
      @ProxyGen public interface Nested { Future<Desk> odd(); }
      """, "Mapped", """
      @ProxyGen public interface Mapped { Future<Token> odd(Token value); }
      """, "Token", """
      public class Token {
        private final int id;
        private Token(int id, boolean unused) { this.id = id; }
        public static JsonObject write(Token token) { return JsonObject.of("id", token.id); }
        public static Token read(JsonObject json) { return new Token(json.getInteger("id"), true); }
      }
      """, "OddActor", """
      public class OddActor extends io.borough.ServiceActor implements Defaulted, Renamed {
        public Future<String> even() { return succeededFuture("even"); }
        public Future<String> odd() { return succeededFuture("odd"); }
        public Future<String> odder() { return succeededFuture("odder"); }
      }
      """);

  /** Jackson reads a {@code Tip}, and cannot write one. It reads and writes a {@code Spot}, as its mappers do not. */
  private static final Map<String, String> TIPS = Map.of("Tip", """
      public class Tip {
        int cents;
        public Tip() {}
        public Tip(JsonObject json) { cents = json.getInteger("in_cents", 0); }
        public void setCents(int cents) { this.cents = cents; }
        public JsonObject toJson() { return JsonObject.of("in_cents", cents); }
      }
      """, "Spot", """
      public class Spot {
        public int number;
        public static String write(Spot spot) { return "#" + spot.number; }
        public static Spot read(String text) {
          Spot spot = new Spot();
          spot.number = Integer.parseInt(text.substring(1));
          return spot;
        }
        public String toString() { return "spot " + number; }
      }
      """, "Jar", """
      @ProxyGen public interface Jar { Future<Spot> spot(Spot value); }
      """, "Tips", """
      public interface Tips { Future<Integer> give(Tip tip); }
      """, "Tipped", """
      public interface Tipped { Future<Tip> last(); }
      """, "JarActor", """
      public class JarActor extends io.borough.ServiceActor implements Jar, Tips {
        public Future<Integer> give(Tip tip) { return succeededFuture(tip.cents); }
        public Future<Spot> spot(Spot value) { return succeededFuture(value); }
      }
      """);

  private static final String MAPPERS = """
      both.Token.serializer=both.Token#write
      both.Token.deserializer=both.Token#read
      both.Spot.serializer=both.Spot#write
      both.Spot.deserializer=both.Spot#read
      """;

  private static final String ECHO = """
      @ProxyGen public interface Echo {
        %s
        Future<String> show(Price price, List<Price> more);
        Future<Void> refuse(int code);
        Future<Void> fail(String message);
        Future<Void> raise(String message);
        Future<String> store(Price price, boolean refused);
        Future<String> stored();
        @io.borough.Internal Future<Void> wipe();
        @GenIgnore default Future<Void> reset() { return wipe(); }
      }
      """;

  private static final String ECHO_ACTOR = """
      public class EchoActor extends io.borough.ServiceActor implements Echo {
        private final io.borough.Value<Price> kept = declareValue("kept", Price.class, new Price());
        private int refusals;
        %s
        public Future<String> show(Price price, List<Price> more) { return succeededFuture(price + " " + more); }
        public Future<Void> refuse(int code) { return ServiceException.fail(code, "no fig", JsonObject.of("id", 7)); }
        public Future<Void> fail(String message) { return failedFuture(new IllegalStateException(message)); }
        public Future<Void> raise(String message) { throw new IllegalStateException(message); }
        public Future<String> store(Price price, boolean refused) {
          kept.set(price);
          refusals += refused ? 1 : 0;
          return refused ? ServiceException.fail(409, "refused") : succeededFuture("stored");
        }
        public Future<Void> wipe() { return succeededFuture(); }
        public Future<String> stored() { return succeededFuture(kept.get() + ", refusals " + refusals); }
      }
      """;

  private ProxiedServices() {}

  /** Compiles the package {@code both}, with its proxies and handlers. */
  static URLClassLoader compile(Path folder, String... flags) throws IOException {
    StringBuilder declared = new StringBuilder();
    StringBuilder implemented = new StringBuilder();
    ECHOED.forEach((name, type) -> {
      String method = "Future<" + type + "> " + name + "(" + type + " value)";
      declared.append(method).append(";\n");
      implemented.append("public ").append(method).append(" { return succeededFuture(value); }\n");
    });
    Map<String, String> classes = new TreeMap<>(CLASSES);
    classes.putAll(ODD);
    classes.putAll(TIPS);
    Files.writeString(Files.createDirectories(folder.resolve("META-INF/vertx")).resolve("json-mappers.properties"),
        MAPPERS);
    classes.put("Echo", ECHO.formatted(declared));
    classes.put("EchoActor", ECHO_ACTOR.formatted(implemented));
    Path sources = Files.createDirectories(folder.resolve("both"));
    List<Path> files = new ArrayList<>(List.of(Files.writeString(sources.resolve("package-info.java"),
        "@io.vertx.codegen.annotations.ModuleGen(name = \"both\", groupPackage = \"both\") package both;")));
    for (Map.Entry<String, String> each : classes.entrySet()) {
      files.add(Files.writeString(sources.resolve(each.getKey() + ".java"), HEAD + each.getValue()));
    }
    return GeneratedProxy.compile(folder, files, flags);
  }
}
