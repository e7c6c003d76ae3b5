package io.borough.verticles.cluster;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.ViewRow;
import io.borough.options.TaskOptions;
import io.borough.verticles.cli.node.PreparedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.List;

/** Uses what needs the feature level of messages. A release of level 8 deploys it, but cannot run {@link #begin}. */
public interface Errands {
  List<String> KINDS = List.of("message", "task", "timer");

  /** Writes the key "begun KIND", and has a message, a task or a typed timer call {@link #end}. */
  Future<Void> begin(String kind);

  /** Writes the key "ended KIND". */
  Future<Void> end(String kind);

  /** Writes a key for each word. */
  Future<Void> note(List<String> words);

  /** Returns the keys, one behind the other. A release below level 13 fails the stream. */
  Future<ReadStream<Buffer>> keys();

  /** The service's actor. */
  final class Actor extends ServiceActor implements Errands {
    @Override
    public Future<Void> begin(String kind) {
      turn().put(Buffer.buffer("begun " + kind), Buffer.buffer());
      switch (kind) {
        case "message" -> turn().send(Errands.class, turn().partition(), me -> me.end(kind));
        case "task" -> turn().startTask(kind, "errand", Payload.of(kind));
        default -> turn().setTimer(kind, Duration.ZERO, Errands.class, me -> me.end(kind));
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> end(String kind) {
      turn().put(Buffer.buffer("ended " + kind), Buffer.buffer());
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> note(List<String> words) {
      words.forEach(word -> turn().put(Buffer.buffer(word), Buffer.buffer()));
      return Future.succeededFuture();
    }

    @Override
    public Future<ReadStream<Buffer>> keys() {
      return Future.succeededFuture(turn().scan(new ScanOptions().setPageSize(1)).map(Entry::key));
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      return end(result.payload().body());
    }
  }

  /** A node that has the task's function, and a view of the keys that errands have written. */
  final class Node {
    private Node() {}

    public static void main(String[] arguments) {
      PreparedNode.run(Node::prepare, arguments);
    }

    private static void prepare(Borough node) {
      node.task("errand", new TaskOptions(), task -> Future.succeededFuture(task.payload()));
      node.view("errands", 1, "errands/*",
          (partition, entry) -> List.of(new ViewRow(Buffer.buffer(partition), entry.key())));
    }
  }
}
