package io.borough.verticles.cli.data;

import io.borough.impl.client.export.ExportLine;
import io.borough.verticles.cli.shell.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * All that {@code history} and {@code rewind} ask of a node about one partition, and of the machine's clock. A
 * simulation replaces it. One thread; blocks.
 */
public interface PartitionGateway {
  String clusterId();

  /** Returns this machine's time of day. */
  long wallMs();

  /** Has the cluster make a moment, and returns its time. */
  long backUpLog() throws IOException, CommandException;

  /** Returns the revision of the partition's last erasure, which a target may not know yet; 0 without one. */
  long erasedAt() throws IOException, CommandException;

  /** Returns why the node gives and takes no exact exports, or null when it does. */
  String whyNotExact() throws IOException, CommandException;

  InputStream export(boolean exact) throws IOException, CommandException;

  /** Returns a page of the open tasks behind a key, or for null the first page. */
  List<ExportLine.Task> tasks(String after) throws IOException, CommandException;

  /** Returns the highest revision of the partition's entries; 0 without any. */
  long newestRevision() throws IOException, CommandException;

  /** Imports a file if the partition's ordinary export still has this SHA-256, and returns whether it had. */
  boolean replace(String sha256, Path file) throws IOException, CommandException;
}
