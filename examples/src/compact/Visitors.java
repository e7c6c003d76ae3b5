// snippet: visitors
import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Value;

interface Counter {
  long add(long amount);
}

static class CounterActor extends ServiceActor implements Counter {
  final Value<Long> count = declareValue("count", Long.class, 0L);

  public long add(long amount) {
    return count.update(before -> before + amount);
  }
}

void main() {
  try (var node = Borough.create()) {
    node.start(() -> node.deployService("counter/*", Counter.class, CounterActor::new)).await();
    IO.println(node.service(Counter.class, "counter/visitors").add(1));
  }
}
// end
