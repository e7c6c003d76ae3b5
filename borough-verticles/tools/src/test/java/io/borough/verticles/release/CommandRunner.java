package io.borough.verticles.release;

import io.borough.error.ErrorCode;
import io.borough.verticles.cli.InProcessCommand;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Runs the {@code borough} command of the class path. */
enum CommandRunner {
  /** Is quick, and works with this build only. */
  IN_PROCESS {
    @Override
    Result run(Map<String, String> environment, List<String> arguments) {
      InProcessCommand command = InProcessCommand.run(environment, arguments);
      return new Result(command.exitCode(), command.out(), command.err());
    }
  },

  /** Works with every release. */
  FORKED {
    @Override
    Result run(Map<String, String> environment, List<String> arguments) throws IOException, InterruptedException {
      List<String> command = new ArrayList<>(java());
      command.add("io.borough.verticles.cli.BoroughCommand");
      command.addAll(arguments);
      Path err = Files.createTempFile("release-", ".err");
      ProcessBuilder builder = new ProcessBuilder(command).redirectError(err.toFile());
      builder.environment().keySet().removeIf(name -> name.startsWith("BOROUGH_"));
      builder.environment().putAll(environment);
      try {
        Process process = builder.start();
        process.getOutputStream().close();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Result result = new Result(process.waitFor(), out, Files.readString(err));
        System.err.print(result.err());
        return result;
      } finally {
        Files.delete(err);
      }
    }
  };

  record Result(int exitCode, String out, String err) {
    /** Returns whether the cluster has refused the command for now, and has changed nothing. */
    boolean isUnavailable() {
      return err.contains(ErrorCode.UNAVAILABLE.name() + " (");
    }
  }

  abstract Result run(Map<String, String> environment, List<String> arguments) throws IOException, InterruptedException;

  /** Returns the beginning of a command that starts a JVM with this class path, in any folder. */
  static List<String> java() {
    String classPath = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(entry -> Path.of(entry).toAbsolutePath().toString()).collect(Collectors.joining(File.pathSeparator));
    return List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
        "-cp", classPath);
  }
}
