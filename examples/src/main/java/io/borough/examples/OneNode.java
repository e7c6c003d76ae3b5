package io.borough.examples;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** A cluster of one node in this process, whose data folder is deleted afterwards. */
public final class OneNode {
  private OneNode() {}

  /**
   * Starts a node, runs a program against it, and stops it, also when the program failed.
   *
   * @param program called on this thread when the node serves
   * @param <T> the type of the result
   * @return the program's result; its failure is thrown
   */
  public static <T> T call(Function<Borough, T> program) throws IOException {
    Path folder = Files.createTempDirectory("borough-example");
    try {
      BoroughOptions options = new BoroughOptions().setDataDir(folder.toString());
      Borough borough = Borough.create(options);
      try {
        borough.start().await();
        return program.apply(borough);
      } finally {
        borough.stop().await();
      }
    } finally {
      delete(folder);
    }
  }

  /** Does the same for a program that returns a future. */
  public static <T> T run(Function<Borough, Future<T>> program) throws IOException {
    return call(borough -> program.apply(borough).await());
  }

  /** Does the same for a program that needs a Vert.x of its own, which is closed afterwards. */
  public static <T> T run(BiFunction<Vertx, Borough, Future<T>> program) throws IOException {
    Vertx vertx = Vertx.vertx();
    try {
      return run(borough -> program.apply(vertx, borough));
    } finally {
      vertx.close().await();
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(OneNode::deleteOne); // files before their folder
    }
  }

  private static void deleteOne(Path file) {
    try {
      Files.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
