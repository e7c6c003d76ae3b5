package io.borough.verticles.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.cli.Run;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;

/**
 * Runs {@code deploy/kubernetes/secret.sh} with the {@code borough} of this build, and mounts its Secret as the kubelet
 * does. A script that keeps the Secret in a file stands for {@code kubectl}.
 */
public final class KubernetesSecret {
  private static final String KUBECTL = """
      stored=$(dirname "$0")/../secret.yaml
      item() { sed -n "s/^  $1: \\"\\(.*\\)\\"$/\\1/p" "$stored"; }
      case $* in
        '-n shop get secret borough --ignore-not-found -o jsonpath={.data.ca\\.pem}:{.data.tokens}')
          [ ! -e "$stored" ] || printf %s:%s "$(item ca.pem)" "$(item tokens)" ;;
        '-n shop apply --server-side -f -') cat >"$stored" ;;
        *) echo "kubectl refuses: $*" >&2; exit 1 ;;
      esac
      """;

  private final Path folder;

  /** A namespace {@code shop} without a Secret; its files go below the folder. */
  public KubernetesSecret(Path folder) throws IOException {
    this.folder = folder;
    Files.createDirectories(folder.resolve("bin"));
    writeCommand("kubectl", KUBECTL);
    writeCommand("borough", ForkedNode.java(null).stream().map(word -> "'" + word + "'")
        .collect(Collectors.joining(" ", "exec ", " $JAVA_OPTS " + BoroughCommand.class.getName() + " \"$@\"\n")));
  }

  private void writeCommand(String name, String text) throws IOException {
    Path file = Files.writeString(folder.resolve("bin").resolve(name), "#!/bin/sh\n" + text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    assertThat(file).as("otherwise the shell would go on to the machine's own command").isExecutable();
  }

  /** Runs the script with an operator's folder, and fails unless the script succeeds. */
  public void install(Path secrets) throws IOException {
    Run run = script(secrets.toString(), "-n", "shop");
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  /** Runs the script. */
  public Run script(String... arguments) throws IOException {
    return run(KubernetesManifest.FOLDER.resolve("kubernetes/secret.sh"), Map.of(), arguments);
  }

  /** Runs {@code borough} as {@code kubectl exec} does, with a container's environment. */
  public Run borough(Map<String, String> environment, String... arguments) throws IOException {
    return run(folder.resolve("bin/borough"), environment, arguments);
  }

  private Run run(Path program, Map<String, String> environment, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    Path out = folder.resolve("stdout");
    Path err = folder.resolve("stderr");
    ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().putAll(environment);
    builder.environment().put("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"));
    Process process = builder.start();
    try {
      int exitCode = process.onExit().orTimeout(2, TimeUnit.MINUTES).join().exitValue();
      return new Run(exitCode, Files.readAllBytes(out), Files.readString(err));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /** Returns the Secret's items, in Base64. */
  public JsonObject data() throws IOException {
    return stored().getJsonObject("data");
  }

  private JsonObject stored() throws IOException {
    return JsonObject.mapFrom(new Yaml().load(Files.readString(folder.resolve("secret.yaml"))));
  }

  /**
   * Writes or renews the manifest's volume of the Secret: each name is a link into {@code ..data}, and that link is
   * swapped for one to a new folder.
   */
  public void mount(KubernetesManifest manifest, Path volume) throws IOException {
    JsonObject wanted = manifest.secretVolume();
    assertThat(stored().getJsonObject("metadata").getString("name")).isEqualTo(wanted.getString("secretName"));
    Path content = Files.createTempDirectory(Files.createDirectories(volume), "..");
    for (JsonObject item : wanted.getJsonArray("items").stream().map(JsonObject.class::cast).toList()) {
      String path = item.getString("path");
      Files.write(content.resolve(path), Base64.getDecoder().decode(data().getString(item.getString("key"))));
      Files.setPosixFilePermissions(content.resolve(path), PosixFilePermissions.fromString("r--r-----"));
      if (!Files.isSymbolicLink(volume.resolve(path))) {
        Files.createSymbolicLink(volume.resolve(path), Path.of("..data", path));
      }
    }
    Files.move(Files.createSymbolicLink(volume.resolve("..data_tmp"), content.getFileName()), volume.resolve("..data"),
        StandardCopyOption.ATOMIC_MOVE);
  }
}
