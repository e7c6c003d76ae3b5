package io.borough.verticles.offline.history;

import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.ExportWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Names a partition's open tasks in its exact export, which then has {@link ExportLine#TASKS_VERSION}. */
public final class TaskLines {
  /**
   * The open tasks of a partition, in the order of their keys.
   *
   * @param <E> the failure of their source
   */
  public interface Pages<E extends Exception> {
    /** Returns the tasks behind a key, or for null the first ones. An empty page is the end. */
    List<ExportLine.Task> after(String key) throws IOException, E;
  }

  private TaskLines() {}

  /** Rewrites an export in a scratch folder. It asks for no page if the export's header counts no task. */
  public static <E extends Exception> void addTo(Path export, Pages<E> tasks) throws IOException, E {
    Path copy = export.resolveSibling(export.getFileName() + ".tasks");
    try (ExportFile in = new ExportFile(export);
        OutputStream out = new BufferedOutputStream(Files.newOutputStream(copy))) {
      ExportLine.Header header = (ExportLine.Header) in.next();
      write(header, out);
      long count = 0;
      List<ExportLine.Task> page = header.omittedTasks() == 0 ? List.of() : tasks.after(null);
      while (!page.isEmpty()) {
        for (ExportLine.Task task : page) {
          write(task, out);
          count++;
        }
        page = tasks.after(page.get(page.size() - 1).key().toString());
      }
      for (ExportLine line = in.next(); !(line instanceof ExportLine.End); line = in.next()) {
        write(line, out);
        count++;
      }
      write(new ExportLine.End(count), out);
    }
    Files.move(copy, export, StandardCopyOption.REPLACE_EXISTING);
  }

  private static void write(ExportLine line, OutputStream out) throws IOException {
    out.write(ExportWriter.bytesOf(line, ExportLine.TASKS_VERSION));
  }
}
