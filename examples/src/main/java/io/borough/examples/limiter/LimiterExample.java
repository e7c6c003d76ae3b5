package io.borough.examples.limiter;

import io.borough.Borough;
import io.borough.examples.OneNode;
import io.borough.options.ActorOptions;
import java.io.IOException;

/** Takes a token from a customer's bucket, and prints how many are left. */
public final class LimiterExample {
  private LimiterExample() {}

  /**
   * Runs the example.
   *
   * @param arguments none
   */
  public static void main(String[] arguments) throws IOException {
    System.out.println(OneNode.call(LimiterExample::run) + " tokens are left");
  }

  /**
   * Runs the example.
   *
   * @param borough a node, which may have started already
   * @return the number of tokens that are left
   */
  public static int run(Borough borough) {
    ActorOptions options = new ActorOptions().setIdleMs(20_000); // a bucket is full again by then
    borough.start(() -> borough.deployService("limit/*", Limiter.class, TokenBucket::new, options)).await();
    Limiter eve = borough.service(Limiter.class, "limit/eve");
    eve.take();
    return eve.remaining();
  }
}
