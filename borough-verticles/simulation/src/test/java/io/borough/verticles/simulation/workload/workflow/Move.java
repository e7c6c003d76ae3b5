package io.borough.verticles.simulation.workload.workflow;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Steps that a {@link MemberActor} begins together, and how it awaits them.
 *
 * @param sleepMs of the sleep that takes part in a race, beside a wait for a signal
 * @param dawdles whether a race begins late, when its sleep has ended and its wait may have a signal already
 * @param catches whether the method goes on after a refusal
 * @param inspects whether it then awaits each step too, and notes the outcomes
 */
record Move(String name, Join join, List<Action> actions, int sleepMs, boolean dawdles, boolean catches,
    boolean inspects) {
  enum Join { ALL, FIRST, COMMIT }

  enum Kind { TASK, TASK_THAT_GIVES_UP, CALL, CHILD }

  /** What the {@link Provider} does to a task. Only the refusal of a step, not that of an undo, is for ever. */
  enum Trouble { NONE, REFUSED, UNREACHABLE, REPLIES_LOST }

  /** A step with an effect and an undo. */
  record Action(String round, String step, Kind kind, Trouble trouble, Trouble undoTrouble, int providerMs,
      int limitMs) {
    String child() {
      return Member.PREFIX + round + "-" + step;
    }

    /** Returns its key in the notes. An argument that is an item of the input would count for the id of a task. */
    String note() {
      return "outcome of " + step;
    }

    boolean declines() {
      return trouble == Trouble.REFUSED && (kind == Kind.TASK || kind == Kind.TASK_THAT_GIVES_UP);
    }
  }

  /** Returns the moves of a round. They follow from its id, so a restore has the same ones and a restart others. */
  static List<Move> of(String round, boolean hasChildren) {
    Random random = new Random(round.hashCode());
    return IntStream.range(0, random.nextInt(1, 4)).mapToObj(index -> {
      String name = "move" + index;
      Join join = index == 1 && random.nextInt(5) == 0 ? Join.COMMIT : random.nextBoolean() ? Join.ALL : Join.FIRST;
      int count = join == Join.COMMIT ? 0 : random.nextInt(3) + (join == Join.ALL ? 1 : 0);
      List<Action> actions = IntStream.range(0, count).mapToObj(each -> new Action(round, name + "-" + each,
          Kind.values()[random.nextInt(hasChildren ? 4 : 3)], trouble(random), trouble(random),
          1 << random.nextInt(10), 30 << random.nextInt(7))).toList();
      return new Move(name, join, actions, random.nextInt(1 << random.nextInt(11)), random.nextInt(3) == 0,
          random.nextInt(3) > 0, random.nextBoolean());
    }).toList();
  }

  private static Trouble trouble(Random random) {
    return Trouble.values()[Math.max(0, random.nextInt(-4, 4))];
  }
}
