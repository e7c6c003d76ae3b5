package io.borough.examples.identity;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Internal;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.TaskResult;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.time.Duration;

/** A service that stores for whom each of its turns has run. */
interface Witness {
  Future<String> write();

  @Shared
  Future<String> read();

  @Shared
  Future<String> noted(String what);

  /** Causes one turn of every kind. */
  Future<String> causeAll();

  Future<Void> noteLater();

  Future<Void> requestNote();

  Future<Void> sendUnknown();

  /** Sends a message that is refused without an undo until something is noted as "open". */
  Future<Void> knock();

  Future<Void> open();

  @Internal
  Future<Void> note(String what);

  @Internal
  Future<Void> enter();

  static String show(Principal who) {
    return who == null ? "nobody" : who.name() + (who.claims().isEmpty() ? "" : " " + who.claims().encode());
  }

  static Future<?> deploy(Borough node) {
    node.task("name", new TaskOptions().setMaxAttempts(1), task -> task.key().equals("failing")
        ? Future.failedFuture("planted") : Future.succeededFuture(Payload.of(show(task.principal()))));
    return node.deployService("witness/*", Witness.class, Actor::new, new DeploymentOptions());
  }

  /** The service's actor. */
  final class Actor extends ServiceActor implements Witness {
    private final Table<String, String> notes = declareTable("notes", String.class, String.class);

    @Override
    public Future<String> write() {
      return note("write").map(show(turn().principal()));
    }

    @Override
    public Future<String> read() {
      return Future.succeededFuture(show(state().principal()));
    }

    @Override
    public Future<String> noted(String what) {
      return notes.get(what);
    }

    @Override
    public Future<String> causeAll() {
      String self = turn().partition();
      turn().send(Witness.class, self, me -> me.note("message"));
      turn().sendAfter(Duration.ofSeconds(1), Witness.class, self, Witness::noteLater);
      turn().send(Witness.class, self, Witness::enter).onRefusal(Witness.class, me -> me.note("refusal"));
      turn().setPeriodic("periodic", Duration.ofHours(1), Witness.class, me -> me.note("periodic"));
      turn().setCron("cron", Cron.parse("0 * * * *", "UTC"), Witness.class, me -> me.note("cron"));
      turn().startTask("task", "name", null).startTask("failing", "name", null);
      return turn().service(Witness.class, self + "/other", new RequestOptions().setTimeoutMs(60_000)).write();
    }

    @Override
    public Future<Void> noteLater() {
      turn().setTimer("timer", Duration.ofHours(1), Witness.class, me -> me.note("timer"));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> requestNote() {
      return turn().service(Witness.class, turn().partition() + "/other", new RequestOptions().setTimeoutMs(60_000))
          .note("x").recover(cause -> Future.failedFuture(new HandlerException(409, "PASSED", cause.getMessage())));
    }

    @Override
    public Future<Void> sendUnknown() {
      turn().send(turn().partition(), Payload.of(null));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> knock() {
      turn().send(Witness.class, turn().partition(), Witness::enter);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> open() {
      return note("open");
    }

    @Override
    public Future<Void> note(String what) {
      notes.put(what, show(turn().principal()));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> enter() {
      return notes.get("open").compose(open -> open != null ? note("entered")
          : Future.failedFuture(new HandlerException(409, "CLOSED", "closed")));
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      if (result.key().equals("task")) {
        notes.put("function", result.payload().body());
      }
      return note(result.key());
    }
  }
}
