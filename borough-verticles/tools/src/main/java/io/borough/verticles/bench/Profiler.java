package io.borough.verticles.bench;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;

/** Profiles a JVM's processor time with async-profiler. Thread: the command's, which it blocks. */
public final class Profiler {
  private final Bench.Profiling profiling;
  private final long pid;

  /** Creates the profiler of a process, which may be this one. */
  public Profiler(Bench.Profiling profiling, long pid) {
    this.profiling = profiling;
    this.pid = pid;
  }

  public void start() {
    send("start,event=cpu,interval=1ms,threads,quiet"); // in this process its notice would precede the report
  }

  /** Writes the collapsed stacks and the flame graph since the start, and returns the file of the graph. */
  public Path stop(String name) {
    Path graph = profiling.folder().resolve(name + ".html");
    send("stop,collapsed,file=" + profiling.folder().resolve(name + ".collapsed"));
    send("flamegraph,title=" + name + ",file=" + graph);
    return graph;
  }

  private void send(String command) {
    try {
      Files.createDirectories(profiling.folder());
      if (pid == ProcessHandle.current().pid()) {
        sendHere(command);
        return;
      }
      VirtualMachine node = VirtualMachine.attach(Long.toString(pid));
      try {
        node.loadAgentPath(profiling.library().toString(), command);
      } finally {
        node.detach();
      }
    } catch (IOException | AttachNotSupportedException | AgentLoadException | AgentInitializationException
        | JMException e) {
      throw new IllegalStateException("the profiler has failed at \"" + command + "\": " + e, e);
    }
  }

  /** Uses the diagnostic command {@code JVMTI.agent_load}, because a JVM may not attach to itself. */
  private void sendHere(String command) throws JMException, AgentLoadException {
    String[] quoted = {"\"" + profiling.library() + "\"", "\"" + command + "\""};
    String answer = String.valueOf(ManagementFactory.getPlatformMBeanServer().invoke(
        new ObjectName("com.sun.management:type=DiagnosticCommand"), "jvmtiAgentLoad", new String[][] {quoted},
        new String[] {String[].class.getName()})).strip();
    if (!"return code: 0".equals(answer)) {
      throw new AgentLoadException(answer);
    }
  }
}
