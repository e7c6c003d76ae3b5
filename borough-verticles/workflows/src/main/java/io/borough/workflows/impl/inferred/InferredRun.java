package io.borough.workflows.impl.inferred;

import io.borough.codec.Codec;
import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.impl.Inbox;
import io.borough.workflows.impl.ReplayedRun;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepMatching;
import java.util.function.Function;
import java.util.function.Supplier;

/** A run under the rules of this package, with what they keep between its replays. */
public final class InferredRun {
  final ReplayedRun stored;
  final RunRow row;
  final Inbox inbox;
  final Code<?> code;
  private InputOrder inputOrder; // null until it is needed

  /**
   * What the rules need of the workflow's declaration.
   *
   * @param input decodes a new object
   * @param signals returns the codec of a signal's name
   */
  public record Code<I>(Class<?> inputType, Codec<I> inputCodec, Supplier<I> input, Function<String, Codec<?>> signals,
      boolean matchesByPosition) {
    InputOrder orderOfInput() {
      I value = input.get();
      return new InputOrder(DescribedCall.writtenAsRelease14(() -> inputCodec.encode(value)), input);
    }
  }

  public InferredRun(ReplayedRun stored, Code<?> code) {
    this.stored = stored;
    this.row = stored.row();
    this.inbox = stored.inbox();
    this.code = code;
  }

  /** Returns the matching of a new replay. */
  public StepMatching newMatching() {
    return new InferredSteps(this);
  }

  /** Estimates the memory of what is kept. */
  public long heapBytes() {
    return inputOrder == null ? 0 : inputOrder.heapBytes();
  }

  InputOrder inputOrder() {
    if (inputOrder == null) {
      inputOrder = code.orderOfInput();
    }
    return inputOrder;
  }
}
