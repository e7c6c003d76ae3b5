package io.borough.examples.counter;

// snippet: visitors
import io.borough.Borough;
import io.borough.Payload;
import io.borough.codec.Codec;
import io.borough.options.BoroughOptions;

/** Prints 1, and at its next start 2. Its argument is a folder for the data. */
public class Visitors {
  public static void main(String[] arguments) {
    Borough borough = Borough.create(new BoroughOptions().setDataDir(arguments[0]));
    borough.turns("counter/*", turn -> turn
        .as(Codec.string(), Codec.int64())
        .update("count", count -> count == null ? 1 : count + 1)
        .map(count -> Payload.of(count.toString())));
    borough.start().await();
    String count = borough.request("counter/visitors", Payload.of(null)).await().body();
    System.out.println(count);
    borough.stop().await();
  }
}
// end
