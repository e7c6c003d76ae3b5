package io.borough.junit5;

import io.borough.Borough;
import io.borough.impl.file.SettingsJson;
import io.borough.impl.file.TextFiles;
import io.borough.impl.log.Escapes;
import io.borough.impl.schema.Difference;
import io.borough.impl.schema.Difference.Kind;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.schema.AppSchema;
import io.borough.verticles.schema.SchemaComparison;
import io.borough.verticles.schema.SchemaJson;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * What an application stores and sends: its declared state, its methods and its tasks. A unit test compares it with a
 * committed file, and so finds an unsafe change before a cluster refuses it. No node runs.
 *
 * <pre>{@code
 * BoroughSchema.of(Shop::deploy).assertCompatibleWith(Path.of("schema.json"));
 * }</pre>
 */
public final class BoroughSchema {
  private static final Logger LOG = EscapingLogger.of(BoroughSchema.class);
  private static final String PROPERTY = "borough.schema";
  private static final String UPDATE = "Run the test with -D" + PROPERTY + "=update, and commit the file.";

  private final AppSchema schema;

  private BoroughSchema(AppSchema schema) {
    this.schema = schema;
  }

  /**
   * Returns the schema of deployments. One actor of each is created on the calling thread, and is never activated.
   *
   * @param deployments is given a node that only records what is deployed, and whose requests, reads and writes fail
   * @return the schema, when the function's future has completed
   * @throws AssertionError when that future fails or takes a minute, or when no actor or task was deployed
   */
  public static BoroughSchema of(Function<Borough, ? extends Future<?>> deployments) {
    return new BoroughSchema(RecordingNode.schemaOf(deployments));
  }

  /**
   * Asserts that this schema may follow another one, whatever is stored or pending. Warnings are logged.
   *
   * @param earlier the schema of the previous code
   * @throws AssertionError with each difference and its remedy
   */
  public void assertCompatibleWith(BoroughSchema earlier) {
    assertFollows(earlier.schema, "the earlier schema", "");
  }

  /**
   * Asserts that this schema may follow that of a file, and that the file is up to date: a field that it lacks could
   * later be renamed unnoticed. With the system property {@code borough.schema=update}, a safe change is written to the
   * file, which is created if need be. With {@code borough.schema=replace}, any change is written.
   *
   * @param file absolute, or relative to the module's folder under Maven and to the working directory otherwise
   * @throws AssertionError with each difference and its remedy, or when the file is missing, damaged or outdated
   */
  public void assertCompatibleWith(Path file) {
    check(Path.of(System.getProperty("basedir", "")).resolve(file).toAbsolutePath(), System.getProperty(PROPERTY, ""));
  }

  void check(Path file, String mode) {
    if (!List.of("", "update", "replace").contains(mode)) {
      throw new AssertionError("The property " + PROPERTY + " is update or replace, and not " + mode);
    }
    AppSchema committed = mode.equals("replace") ? null : read(file);
    if (schema.equals(committed)) {
      return;
    } else if (committed != null) {
      assertFollows(committed, file.toString(), "\nIf no cluster has such state or calls, run the test with -D"
          + PROPERTY + "=replace.");
    }
    if (mode.isEmpty()) {
      throw new AssertionError(
          file + (committed == null ? " does not exist. " : " lacks a compatible change of the code. ") + UPDATE);
    }
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, toString());
    } catch (IOException e) {
      throw new AssertionError(file + " cannot be written: " + e, e);
    }
  }

  /** Returns null when the file does not exist. */
  private static AppSchema read(Path file) {
    try {
      return SchemaJson.readApp(SettingsJson.parse(TextFiles.read(file)));
    } catch (NoSuchFileException e) {
      return null;
    } catch (IOException | DecodeException | IllegalArgumentException e) {
      throw new AssertionError(Escapes.line(file + " cannot be read: " + e.getMessage())
          + ". Restore the file of the code that is deployed.", e);
    }
  }

  private void assertFollows(AppSchema earlier, String source, String lastResort) {
    StringBuilder unsafe = new StringBuilder();
    for (Difference each : SchemaComparison.ofApp(earlier, schema)) {
      // A cluster lets older code run beside newer code, but the source's version must not fall.
      if (each.kind() != Kind.WARNING || each.place().equals(Difference.VERSION)) {
        unsafe.append("\n- ").append(each);
      } else {
        LOG.warn("{}", each);
      }
    }
    if (!unsafe.isEmpty()) {
      throw new AssertionError("The code is not compatible with " + source + ":" + unsafe + lastResort);
    }
  }

  /** Returns the text of the schema's file, which is the same on every platform. */
  @Override
  public String toString() {
    return SchemaJson.write(schema).encodePrettily().replace("\r\n", "\n") + "\n";
  }
}
