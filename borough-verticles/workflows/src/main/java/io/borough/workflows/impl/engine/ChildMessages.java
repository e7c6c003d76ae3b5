package io.borough.workflows.impl.engine;

import io.borough.OutgoingMessage;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.impl.Arguments;
import io.borough.workflows.impl.RecordJson;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.RunRow.Parent;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.engine.Replay.NewStep;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.Base64;

/**
 * The messages between a parent and its child. Applications may implement {@link Workflow}, so it cannot gain methods,
 * and the messages call {@code start} and {@code stepEnded} with a header. The headers are stored in outboxes, and
 * count only in a message, since any caller can set those of a request.
 *
 * <p>Thread: that of the turn.
 */
public final class ChildMessages {
  /**
   * On {@code start}: the number and the revision of the parent's step, and a digest of its cause. Unless the parent
   * keeps the keys of level 13, one of the next two words follows, which says what the child's id follows from.
   */
  private static final String PARENT = "workflow-parent";
  private static final String BY_NAME = "name";
  private static final String BY_PARTITION = "partition";
  /** On {@code stepEnded} with that number and revision, to the child. */
  private static final String CANCEL = "workflow-cancel";
  /** On {@code stepEnded} to the parent: an offset, the whole length, and that part of the outcome in Base64. */
  private static final String REPORT = "workflow-report";
  private static final int PART_CHARACTERS = 32 << 10; // half of what the headers of a message may have

  private ChildMessages() {}

  static OutgoingMessage start(Turn turn, RunRow parent, NewStep child, String cause) {
    StepRow step = child.row();
    String rule = parent.home == null ? "" : " " + (parent.hasKeysByName() ? BY_NAME : BY_PARTITION);
    return send(turn, step.partition, child.call(), PARENT,
        step.number + " " + step.revision + " " + Arguments.digestOf(cause) + rule);
  }

  /**
   * Returns what a child's id follows from, or null unless the turn starts a child. The message's own id would differ
   * with the bytes of the input, such as the order of a set.
   */
  public static String causeOfChild(Turn turn) {
    String step = header(turn, PARENT);
    return step == null ? null : step.split(" ")[2];
  }

  /** Returns whether the turn starts a child whose id does not depend on its partition. */
  public static boolean startsChildByName(Turn turn) {
    String step = header(turn, PARENT);
    return step != null && step.endsWith(" " + BY_NAME);
  }

  /** Returns whether the turn starts a child of a run that keeps the keys of level 13, as that child must too. */
  public static boolean startsChildOfLevel13(Turn turn) {
    String step = header(turn, PARENT);
    return step != null && step.split(" ").length == 3;
  }

  /** Returns the step whose start of a child runs a turn, or null. */
  public static Parent parentOf(Turn turn) {
    String step = header(turn, PARENT);
    return step == null ? null
        : new Parent(turn.sender(), Integer.parseInt(step.split(" ")[0]), Long.parseLong(step.split(" ")[1]));
  }

  /** Throws when this node knows that a partition's service is no workflow. */
  static void checkWorkflow(Turn turn, String partition) {
    stepEnded(0, 0).checkQuestion(turn, partition);
  }

  public static void cancel(Turn turn, StepRow child) {
    send(turn, child.partition, stepEnded(child.number, child.revision), CANCEL, "true");
  }

  public static boolean isCancellation(Turn turn) {
    return header(turn, CANCEL) != null;
  }

  /** Sends a child's failure, or else its result. A result may be larger than a message, so it travels in parts. */
  public static void report(Turn turn, RunRow child, Buffer result) {
    Buffer outcome = new RecordJson(result).with("id", child.id).with("failure", child.failure).toBuffer();
    String text = Base64.getEncoder().encodeToString(outcome.getBytes());
    for (int from = 0; from < text.length(); from += PART_CHARACTERS) {
      send(turn, child.parent.partition(), stepEnded(child.parent.step(), child.parent.revision()), REPORT,
          from + " " + text.length() + " " + text.substring(from, Math.min(text.length(), from + PART_CHARACTERS)));
    }
  }

  public static boolean isReport(Turn turn) {
    return header(turn, REPORT) != null;
  }

  /** Takes a part of a child's outcome. If a rewind has removed the parts before it, the checkup finds the loss. */
  public static void takeReport(Turn turn, Run<?, ?> parent, StepRow step, Instant now) {
    String[] fields = header(turn, REPORT).split(" ");
    int offset = Integer.parseInt(fields[0]);
    String before = offset == 0 || step.report == null ? "" : step.report;
    if (before.length() != offset || !turn.sender().equals(step.partition)) {
      return;
    }
    String text = before + fields[2];
    if (text.length() < Integer.parseInt(fields[1])) {
      parent.keepReport(step, text);
      return;
    }
    RecordJson outcome = RecordJson.read(Buffer.buffer(Base64.getDecoder().decode(text)));
    WorkflowFailure failure = outcome.failure("failure");
    if (failure == null) {
      parent.succeeded(step, outcome.result(), now);
    } else {
      parent.refused(step, RunRefusals.of(failure), null, now);
    }
  }

  private static DescribedCall<Void> stepEnded(int number, long revision) {
    return DescribedCall.of(StepWork.Callbacks.class, run -> run.stepEnded(number, revision));
  }

  private static OutgoingMessage send(Turn turn, String receiver, DescribedCall<?> call, String header, String value) {
    Payload message = call.request();
    message.headers().set(header, value);
    return turn.send(receiver, message);
  }

  private static String header(Turn turn, String name) {
    return turn.sender() == null ? null : turn.payload().headers().get(name);
  }
}
