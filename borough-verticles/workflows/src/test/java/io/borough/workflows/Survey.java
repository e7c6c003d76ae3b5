package io.borough.workflows;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;

/** The application with which release 13.1 has made the exports in the resource folder {@code java-17}, on Java 17. */
public interface Survey extends Workflow<Survey.Star, String> {
  /** Java 17 writes each of these numbers with other digits than Java 25, except the long. */
  Star STAR = new Star(0, 33_554_448f, 33_554_450L, new double[] {2e23}, Set.of(33_554_448f, 1.0737418E9f),
      new JsonObject().put("mass", 2e23));

  Signal<String> GO = Signal.of("go", String.class);
  WorkflowDeclaration<Star, String> NAMED =
      WorkflowDeclaration.named(Star.class, String.class, (flow, star) -> run(flow, star, "again")).signals(GO);
  WorkflowDeclaration<Star, String> INFERRED =
      WorkflowDeclaration.named(Star.class, String.class, (flow, star) -> run(flow, star, "add-33554448")).signals(GO);

  Future<Void> go();

  /** The input, which is also an argument of steps and undos. */
  record Star(int round, float radius, long number, double[] masses, Set<Float> orbits, JsonObject notes) {}

  /** Counts the stars that are added and not removed. */
  interface Catalog {
    Future<Integer> add(Star star, float distance);

    Future<Void> remove(Star star, double mass);

    Future<Integer> size();
  }

  static Future<Void> deploy(Borough borough) {
    return Future.all(borough.deployService("catalog/*", Catalog.class, CatalogActor::new, new ActorOptions()),
        borough.deployService("named/*", Survey.class, () -> new Actor(NAMED), new ActorOptions()),
        borough.deployService("inferred/*", Survey.class, () -> new Actor(INFERRED), new ActorOptions())).mapEmpty();
  }

  /** The last step repeats the call of the first one, and begins after the export. */
  private static String run(Flow flow, Star star, String lastStep) {
    if (star.round == 0) {
      return flow.continueWith(new Star(1, star.radius, star.number, star.masses, star.orbits, star.notes));
    }
    for (float distance : List.of(33_554_448f, 1.0737418E9f)) {
      flow.call("add-" + (long) distance, Catalog.class, "catalog/stars", catalog -> catalog.add(star, distance))
          .undo(catalog -> catalog.remove(star, 2e23)).await();
    }
    String outcome = flow.signal(GO).await();
    flow.call(lastStep, Catalog.class, "catalog/stars", catalog -> catalog.add(star, 33_554_448f)).await();
    return outcome;
  }

  /** Runs one of the declarations. */
  final class Actor extends WorkflowActor<Star, String> implements Survey {
    Actor(WorkflowDeclaration<Star, String> declaration) {
      super(declaration);
    }

    @Override
    public Future<Void> go() {
      return deliver(GO, "done");
    }
  }

  /** Keeps only the count. */
  final class CatalogActor extends ServiceActor implements Catalog {
    private final Value<Integer> size = declareValue("size", Integer.class, 0);

    @Override
    public Future<Integer> add(Star star, float distance) {
      return Future.succeededFuture(size.update(before -> before + 1));
    }

    @Override
    public Future<Void> remove(Star star, double mass) {
      size.update(before -> before - 1);
      return Future.succeededFuture();
    }

    @Override
    public Future<Integer> size() {
      return Future.succeededFuture(size.get());
    }
  }
}
