package io.borough.verticles.kit;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** The objects of {@code deploy/kubernetes/borough.yaml}, and what Kubernetes makes of them for each pod. */
public final class KubernetesManifest {
  /** The folder of the files for containers, from a module's folder, in which tests run. */
  public static final Path FOLDER = Path.of("../../deploy");

  private final List<JsonObject> objects = new ArrayList<>();

  /** Reads the file. */
  public KubernetesManifest() {
    try {
      for (Object each : new Yaml().loadAll(Files.readString(FOLDER.resolve("kubernetes/borough.yaml")))) {
        objects.add(JsonObject.mapFrom(each));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns an object by its kind and name. */
  public JsonObject object(String kind, String name) {
    return objects.stream().filter(object -> object.getString("kind").equals(kind))
        .filter(object -> object.getJsonObject("metadata").getString("name").equals(name)).findFirst().orElseThrow();
  }

  /** Returns the specification of the set of pods. */
  public JsonObject set() {
    return object("StatefulSet", "borough").getJsonObject("spec");
  }

  /** Returns the specification of each pod. */
  public JsonObject pod() {
    return set().getJsonObject("template").getJsonObject("spec");
  }

  /** Returns a pod's only container. */
  public JsonObject container() {
    return pod().getJsonArray("containers").getJsonObject(0);
  }

  /** Returns the arguments of {@code borough node}. */
  public List<String> flags() {
    List<String> arguments = container().getJsonArray("args").stream().map(String.class::cast).toList();
    return arguments.subList(1, arguments.size());
  }

  /** Returns the text of the options' file. */
  public String options() {
    return object("ConfigMap", "borough").getJsonObject("data").getString("borough.json");
  }

  /** Writes the files of the ConfigMap into a folder, and returns the flags of the JVM, which name them there. */
  public List<String> jvmFlags(Path folder) throws IOException {
    JsonObject files = object("ConfigMap", "borough").getJsonObject("data");
    for (String name : files.fieldNames()) {
      Files.writeString(folder.resolve(name), files.getString(name));
    }
    String mount = mountPath("options");
    return Stream.of(environment(0, "").get("JAVA_OPTS").split(" "))
        .map(flag -> flag.replace(mount, folder.toString())).toList();
  }

  private String mountPath(String volume) {
    return named(container().getJsonArray("volumeMounts"), volume).getString("mountPath");
  }

  /** Returns which Secret a pod mounts, and how. */
  public JsonObject secretVolume() {
    return named(pod().getJsonArray("volumes"), "secret").getJsonObject("secret");
  }

  private static JsonObject named(JsonArray list, String name) {
    return list.stream().map(JsonObject.class::cast).filter(each -> each.getString("name").equals(name))
        .findFirst().orElseThrow();
  }

  /** Returns the name by which DNS knows a pod. */
  public String host(int ordinal) {
    return "borough-" + ordinal + "." + set().getString("serviceName");
  }

  /** Returns the environment of a process that stands for a pod's container, and has the Secret in that folder. */
  public Map<String, String> environment(int ordinal, String ip, Path secret) {
    Map<String, String> environment = environment(ordinal, ip);
    environment.replaceAll((_, value) -> value.replace(mountPath("secret"), secret.toString()));
    return environment;
  }

  /** Returns the environment of a pod's container. */
  public Map<String, String> environment(int ordinal, String ip) {
    Map<String, String> fields = Map.of("metadata.name", "borough-" + ordinal, "metadata.namespace", "default",
        "status.podIP", ip, "metadata.labels['topology.kubernetes.io/zone']", "zone-" + ordinal);
    Map<String, String> environment = new LinkedHashMap<>();
    JsonArray variables = container().getJsonArray("env");
    for (int i = 0; i < variables.size(); i++) {
      JsonObject variable = variables.getJsonObject(i);
      String value = variable.getString("value");
      if (value == null) {
        value = fields.get(variable.getJsonObject("valueFrom").getJsonObject("fieldRef").getString("fieldPath"));
      }
      for (Map.Entry<String, String> earlier : environment.entrySet()) { // a later one stays as it is written
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      environment.put(variable.getString("name"), value);
    }
    return environment;
  }
}
