package io.borough.verticles.bench;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Profiles a node's processor time with async-profiler. Thread: the command's, which it blocks. */
final class Profiler {
  private final Bench.Profiling profiling;
  private final long pid;

  Profiler(Bench.Profiling profiling, long pid) {
    this.profiling = profiling;
    this.pid = pid;
  }

  void start() {
    send("start,event=cpu,interval=1ms,threads");
  }

  /** Writes the collapsed stacks and the flame graph since the start, and returns the file of the graph. */
  Path stop(String name) {
    Path graph = profiling.folder().resolve(name + ".html");
    send("stop,collapsed,file=" + profiling.folder().resolve(name + ".collapsed"));
    send("flamegraph,title=" + name + ",file=" + graph);
    return graph;
  }

  private void send(String command) {
    try {
      Files.createDirectories(profiling.folder());
      VirtualMachine node = VirtualMachine.attach(Long.toString(pid));
      try {
        node.loadAgentPath(profiling.library().toString(), command);
      } finally {
        node.detach();
      }
    } catch (IOException | AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
      throw new IllegalStateException("the profiler has failed at \"" + command + "\": " + e, e);
    }
  }
}
