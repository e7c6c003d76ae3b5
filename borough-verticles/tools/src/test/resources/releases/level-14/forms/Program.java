import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.ValueDeclaration;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.options.ActorOptions;
import io.borough.options.BackupOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * Stores each form of a value of the release 14.0 in each place. ReleasedProgram says what it must have. That release
 * adds a title to a person's name each time it writes one, so the reports count how often a value was written.
 */
public final class Program {
  private static final Duration CENTURY = Duration.ofDays(36_500);
  private static final Instant TIME = Instant.parse("2026-03-29T01:02:03.000000004Z");
  private static final UUID ID = UUID.fromString("f81d4fae-7dec-11d0-a765-00a0c91e6bf6");
  private static final List<String> STEPS = List.of("wash", "cut", "boil"); // neither sorted nor in hash order
  private static final List<String> PLACES = List.of("flushed", "logged");
  private static final ValueDeclaration<Forms> FORMS = ValueDeclaration.of("forms", Forms.class, null);
  private static final Codec<List<Box<Shape>>> BOXES = Codec.generic(new TypeReference<List<Box<Shape>>>() {});
  private static final List<Object> KEYS = List.of("größe", Buffer.buffer("bytes"), -1L, -2, (short) -3, (byte) -4,
      true, LocalDate.of(1969, 12, 31), LocalTime.NOON, -1.5, -2.5f, TIME, Duration.ofMillis(-1),
      LocalDateTime.of(2026, 1, 2, 3, 4), ID, Size.LARGE, new Slot("a\0b", TIME, Size.SMALL));
  private static final List<JsonObject> JSON_KEYS = List.of(new JsonObject().put("user", "ada").put("day", 3),
      new JsonObject().put("z", new JsonObject().put("y", 2e23).put("x", JsonArray.of(1.5, "a"))).put("a", 1L << 40));

  /** True in the process that writes the data. Messages, tasks and timers fail there, and so remain stored. */
  private static volatile boolean writing;

  public enum Size { SMALL, LARGE }

  public record Slot(String room, Instant start, Size size) {}

  public record Box<T>(T content, List<T> more) {}

  public record Person(String name) {
    public String getName() {
      return "Dr. " + name;
    }
  }

  /** Has a helper whose result is stored, and skipped by each reader. */
  public record Line(int count, long cents) {
    public long getTotal() {
      return count * cents;
    }
  }

  public record Sku(@JsonValue String text) {
    @JsonCreator
    public Sku {}
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes({@JsonSubTypes.Type(value = Circle.class, name = "round"), @JsonSubTypes.Type(Square.class)})
  public sealed interface Shape {}

  public record Circle(int radius) implements Shape {}

  public record Square(int side) implements Shape {}

  /** Has no annotation, so the release stores only a variant that is declared by its own class. */
  public sealed interface Standing {}

  public record Active(long cents) implements Standing {}

  public record Trial(int days) implements Standing {}

  public static final class Bean {
    private long cents;

    public long getCents() {
      return cents;
    }

    public void setCents(long cents) {
      this.cents = cents;
    }

    public boolean isEmpty() {
      return cents == 0;
    }

    @Override
    public String toString() {
      return "Bean " + cents;
    }
  }

  public static final class Fields {
    public String open;
    @JsonProperty("renamed")
    private int hidden;

    @Override
    public String toString() {
      return "Fields " + open + " " + hidden;
    }
  }

  public static final class Created {
    private final String label;

    @JsonCreator
    public Created(@JsonProperty("label") String label) {
      this.label = label;
    }

    public String getLabel() {
      return label;
    }

    @Override
    public String toString() {
      return "Created " + label;
    }
  }

  public record Classes(Bean bean, Fields fields, Created created, Line line, Person person, Sku sku,
      List<Shape> shapes, Active active, Box<Long> box, Size size, String absent) {}

  public record Optionals(Optional<Line> present, Optional<String> empty, OptionalInt small, OptionalLong large,
      OptionalDouble fraction) {}

  public record Times(Instant instant, LocalDate date, LocalTime time, LocalDateTime local, OffsetDateTime offset,
      ZonedDateTime zoned, Duration duration, Period period, Year year, YearMonth month, MonthDay day, ZoneId zone) {}

  public record Numbers(BigDecimal price, BigInteger huge, long large, float single, double fraction, double exponent,
      double undefined, Double infinite, char letter, UUID id, Object untyped) {}

  public record Bytes(byte[] array, Buffer buffer) {
    @Override
    public String toString() {
      return Arrays.toString(array) + " " + Arrays.toString(buffer.getBytes());
    }
  }

  /** A set without an order is shown sorted. */
  public record Groups(Set<String> set, LinkedHashSet<String> linkedSet, SortedSet<String> sortedSet,
      Map<String, Integer> map, LinkedHashMap<String, Integer> linkedMap, SortedMap<Integer, String> sortedMap,
      Map<Size, List<LocalDate>> byEnum, Map<Sku, Long> bySku, JsonObject json, JsonArray array) {
    @Override
    public String toString() {
      return List.of(new TreeSet<>(set), linkedSet, sortedSet, map, linkedMap, sortedMap, byEnum, bySku, json, array)
          .toString();
    }
  }

  public record Forms(Classes classes, Optionals optionals, Times times, Numbers numbers, Bytes bytes, Groups groups) {}

  public interface Store {
    Future<Void> fill(Forms forms);

    Future<List<String>> content();

    Future<Void> post(Forms forms);

    Future<Void> note(String way, Forms forms);

    Future<Void> ended(String shown);

    Future<Map<String, String>> notes();

    Future<Forms> count(Forms forms);

    Future<Integer> countMap(Map<String, Integer> map);

    Future<Integer> countPerson(Person person);

    Future<Integer> countAny(Object any);
  }

  public interface Worker {
    Future<String> showLater(Forms forms);

    Future<Forms> echo(Forms forms);

    Future<Set<String>> steps();

    Future<HashMap<String, Integer>> minutes();

    Future<String> join(List<String> texts);

    Future<String> showAny(Object any);
  }

  public interface Job extends Workflow<Forms, String> {
    Future<Void> go();
  }

  private Program() {}

  private static LinkedHashMap<String, Integer> minutes() {
    LinkedHashMap<String, Integer> minutes = new LinkedHashMap<>();
    STEPS.forEach(step -> minutes.put(step, step.length()));
    return minutes;
  }

  private static Forms forms() {
    Bean bean = new Bean();
    bean.setCents(500);
    Fields fields = new Fields();
    fields.open = "größe €";
    fields.hidden = 7;
    ZonedDateTime zoned = TIME.atZone(ZoneId.of("Europe/Berlin"));
    return new Forms(
        new Classes(bean, fields, new Created("made"), new Line(2, 250), new Person("Ada"), new Sku("A-1"),
            List.of(new Circle(1), new Square(2)), new Active(5), new Box<>(1L, List.of(1L << 40)), Size.LARGE, null),
        new Optionals(Optional.of(new Line(1, 1)), Optional.empty(), OptionalInt.of(1), OptionalLong.empty(),
            OptionalDouble.of(0.1)),
        new Times(TIME, zoned.toLocalDate(), zoned.toLocalTime(), zoned.toLocalDateTime(), zoned.toOffsetDateTime(),
            zoned, Duration.ofMillis(90_500), Period.of(1, 2, 3), Year.of(2026), YearMonth.of(2026, 3),
            MonthDay.of(2, 29), zoned.getZone()),
        new Numbers(new BigDecimal("12.30"), BigInteger.TWO.pow(70), Long.MAX_VALUE, 0.1f, 0.1, 2e23, Double.NaN,
            Double.NEGATIVE_INFINITY, '€', ID, 1.5),
        new Bytes(new byte[] {-5, -1, 0}, Buffer.buffer(new byte[] {-5, -1, 1})),
        new Groups(new LinkedHashSet<>(STEPS), new LinkedHashSet<>(STEPS), new TreeSet<>(STEPS), minutes(), minutes(),
            new TreeMap<>(Map.of(10, "ten", 9, "nine")), Map.of(Size.SMALL, List.of(zoned.toLocalDate())),
            Map.of(new Sku("B-2"), 3L), new JsonObject().put("z", 1.5).put("a", new JsonObject().put("b", true)),
            JsonArray.of(1, "two", null)));
  }

  public static Borough start(String dataDir) throws Exception {
    Path files = Files.createDirectories(Path.of(dataDir).toAbsolutePath().resolveSibling("files"));
    Borough borough = Borough.create(new BoroughOptions().setClusterName("forms-14").setDataDir(dataDir).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000)
        .setBackup(new BackupOptions().setTo(files.resolve("backups").toString())));
    borough.tasks(Worker.class, task -> new FakeWorker(), new TaskOptions().setMaxAttempts(Integer.MAX_VALUE));
    borough.view("forms", 1, "store/*", ViewFunction.ofValue(FORMS, (partition, forms) -> List.of(
        ViewRow.of(new Slot(partition, TIME, Size.SMALL), forms),
        ViewRow.of(new Slot(partition, TIME, Size.LARGE), forms.classes().active()))));
    borough.turns("plain/*", turn -> turn.get(Buffer.buffer("count")).map(before -> {
      Buffer count = Buffer.buffer(before == null ? "I" : before + "I");
      turn.put(Buffer.buffer("count"), count);
      return Payload.of(count.toString());
    }));
    await(borough.start(() -> Future.all(
        borough.deployService("store/*", Store.class, StoreActor::new, new ActorOptions()),
        borough.deployService("job/*", Job.class, JobActor::new, new ActorOptions()))));
    return borough;
  }

  public static void writeFirst(Borough borough) throws Exception {
    writing = true;
    write(borough, "flushed");
  }

  public static void writeLast(Borough borough) throws Exception {
    write(borough, "logged");
    await(borough.admin().backup());
  }

  private static void write(Borough borough, String name) throws Exception {
    await(store(borough, name).fill(forms()));
    Partition codecs = borough.partition("codecs/" + name);
    await(codecs.as(Codec.string(), Codec.of(Forms.class)).put("forms", forms()));
    await(codecs.as(Codec.string(), Codec.of(Active.class)).put("active", new Active(5)));
    await(codecs.as(Codec.string(), BOXES).put("boxes", List.of(new Box<>(new Circle(1), List.of(new Square(2))))));
    for (JsonObject key : JSON_KEYS) {
      await(codecs.as(Codec.json(), Codec.json()).put(key, key));
    }
    await(store(borough, name + "-posts").post(forms()));
    for (String run : List.of(name, name + "-cancelled")) {
      await(job(borough, run).start(forms()));
      require(() -> await(job(borough, run).status()).open().stream().anyMatch(step -> step.name().equals("go")));
    }
    await(borough.view("forms").awaitCurrent(Duration.ofMinutes(1)));
  }

  public static void readRestored(Borough borough, BiConsumer<String, String> report) throws Exception {
    await(borough.admin().resume());
    read(borough, report);
  }

  public static void read(Borough borough, BiConsumer<String, String> report) throws Exception {
    await(borough.view("forms").awaitCurrent(Duration.ofMinutes(1)));
    await(borough.view("forms").list(new ScanOptions())).rows().forEach(row -> report.accept("view",
        row.keyAs(Slot.class) + " = "
            + (row.keyAs(Slot.class).size() == Size.SMALL ? row.valueAs(Forms.class) : row.valueAs(Active.class))
                .toString().replace("Dr. ", ""))); // a later release adds no title if it rebuilds the view
    for (String name : PLACES) {
      await(store(borough, name).content()).forEach(line -> report.accept("state " + name, line));
      Partition codecs = borough.partition("codecs/" + name);
      String subject = "codecs " + name;
      report.accept(subject, "" + await(codecs.as(Codec.string(), Codec.of(Forms.class)).get("forms")));
      report.accept(subject, "" + await(codecs.as(Codec.string(), Codec.of(Active.class)).get("active")));
      report.accept(subject, "" + await(codecs.as(Codec.string(), BOXES).get("boxes")));
      for (JsonObject key : JSON_KEYS) {
        report.accept(subject, "" + await(codecs.as(Codec.json(), Codec.json()).get(key)));
      }
      Store posts = store(borough, name + "-posts");
      require(() -> await(posts.notes()).size() == 3);
      await(posts.notes()).forEach((way, shown) -> report.accept(way + " " + name, shown));
      await(job(borough, name).go());
      report.accept("run " + name, ending(job(borough, name)));
      await(job(borough, name + "-cancelled").cancel());
      report.accept("cancelled run " + name, ending(job(borough, name + "-cancelled")));
      report.accept("cancelled run " + name, await(store(borough, "undos").notes()).get("undo"));
    }
  }

  private static String ending(Job job) throws Exception {
    require(() -> !Set.of(WorkflowState.RUNNING, WorkflowState.UNDOING).contains(await(job.status()).state()));
    WorkflowStatus<String> status = await(job.status());
    return status.state() + " " + status.result() + ", blocked by " + status.blockedBy();
  }

  public static void writeReply(Borough borough) throws Exception {
    readReply(borough, (subject, fact) -> {});
  }

  /** Sends requests with ids. Each adds to a count, so that a second turn shows in its reply. */
  public static void readReply(Borough borough, BiConsumer<String, String> report) throws Exception {
    report.accept("all forms", await(once(borough, "forms").count(forms())).toString());
    report.accept("an ordered map", await(once(borough, "map").countMap(minutes())).toString());
    report.accept("a helper", await(once(borough, "person").countPerson(new Person("Ada"))).toString());
    report.accept("an untyped variant", await(once(borough, "any").countAny(List.of(new Trial(3)))).toString());
    for (Object body : List.of(new Active(5), new Person("Ada"), forms(), new Box<>(new Trial(1), List.of()),
        new ArrayList<>(List.of(new Trial(1), new Active(2))), JsonObject.of("standing", new Trial(1)))) {
      String name = body.getClass().getSimpleName();
      Payload reply = await(borough.request("plain/" + name, Payload.of(body), new RequestOptions().setRequestId("1")));
      report.accept("payloads", name + ": " + reply.body() + ", replayed: " + reply.headers().get("borough-replayed"));
    }
    if (await(store(borough, "person").notes()).size() != 1) {
      throw new IllegalStateException("a request has run again");
    }
    report.accept("another request", await(once(borough, "person").countPerson(new Person("Bob"))
        .map(Object::toString).otherwise(refusal -> "refused: " + refusal.getMessage().contains("had the same id"))));
  }

  private static Store store(Borough borough, String name) {
    return borough.service(Store.class, "store/" + name);
  }

  private static Store once(Borough borough, String name) {
    return borough.service(Store.class, "store/" + name, new RequestOptions().setRequestId("1"));
  }

  private static Job job(Borough borough, String name) {
    return borough.service(Job.class, "job/" + name);
  }

  private static void require(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; !condition.call(); attempt++) {
      if (attempt == 1_200) {
        throw new IllegalStateException("the awaited state has not come");
      }
      Thread.sleep(50);
    }
  }

  private static <T> T await(Future<T> future) throws TimeoutException {
    return future.await(60, TimeUnit.SECONDS);
  }

  public static final class StoreActor extends ServiceActor implements Store {
    private final Value<Forms> value = declareValue(FORMS);
    private final Value<Active> active = declareValue("active", Active.class, null);
    private final Value<Shape> shape = declareValue("shape", Shape.class, null);
    private final Value<Integer> count = declareValue("count", Integer.class, 0);
    private final Table<String, Forms> rows = declareTable("rows", String.class, Forms.class);
    private final Table<String, List<Box<Shape>>> boxes = declareTable("boxes", String.class, BOXES);
    private final Table<JsonObject, String> byJson = declareTable("byJson", Codec.json(), String.class);
    private final Table<String, String> notes = declareTable("notes", String.class, String.class);
    private final List<Table<Object, String>> byKeys = new ArrayList<>();

    @SuppressWarnings("unchecked")
    public StoreActor() {
      for (Object key : KEYS) {
        Class<?> type = key instanceof Buffer ? Buffer.class : key.getClass();
        byKeys.add(declareTable("by" + type.getSimpleName(), (Class<Object>) type, String.class));
      }
    }

    @Override
    public Future<Void> fill(Forms given) {
      value.set(given);
      active.set(new Active(5));
      shape.set(new Circle(3));
      rows.put("own", forms());
      boxes.put("boxes", List.of(new Box<>(new Square(4), List.of())));
      JSON_KEYS.forEach(key -> byJson.put(key, "found " + key));
      for (int i = 0; i < KEYS.size(); i++) {
        byKeys.get(i).put(KEYS.get(i), "found " + i);
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<List<String>> content() {
      List<Future<?>> reads = new ArrayList<>(List.of(Future.succeededFuture(value.get()),
          Future.succeededFuture(List.of(active.get(), shape.get())), rows.get("own"), boxes.get("boxes")));
      JSON_KEYS.forEach(key -> reads.add(byJson.get(key)));
      for (int i = 0; i < KEYS.size(); i++) {
        Table<Object, String> table = byKeys.get(i);
        Object key = KEYS.get(i);
        reads.add(table.get(key).compose(found -> table.page(10)
            .map(page -> found + ", and a page has that key: " + page.keys().equals(List.of(key)))));
      }
      return Future.all(reads).map(all -> reads.stream().map(read -> "" + read.result()).toList());
    }

    @Override
    public Future<Void> post(Forms given) {
      turn().send(Store.class, turn().partition(), me -> me.note("message", given));
      turn().setTimer("timer", Duration.ofMillis(1), Store.class, me -> me.note("timer", given));
      turn().callTask("task", Worker.class, worker -> worker.showLater(given)).onSuccess(Store.class, Store::ended);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> note(String way, Forms given) {
      if (writing) {
        return Future.failedFuture("not yet");
      }
      // An undo's arguments are written again, by a release that may add no title.
      notes.put(way, way.equals("undo") ? given.times().toString() : given.toString());
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> ended(String shown) {
      notes.put("task", shown);
      return Future.succeededFuture();
    }

    @Override
    public Future<Map<String, String>> notes() {
      return notes.page(10).map(page -> new TreeMap<>(page.toMap()));
    }

    @Override
    public Future<Forms> count(Forms given) {
      return countAny(null).map(turns -> turns == 1 ? given : null);
    }

    @Override
    public Future<Integer> countMap(Map<String, Integer> map) {
      return countAny(null);
    }

    @Override
    public Future<Integer> countPerson(Person person) {
      return countAny(null);
    }

    @Override
    public Future<Integer> countAny(Object any) {
      int turns = count.update(before -> before + 1);
      notes.put("turn " + turns, "");
      return Future.succeededFuture(turns);
    }
  }

  private static final class FakeWorker implements Worker {
    @Override
    public Future<String> showLater(Forms forms) {
      return writing ? Future.failedFuture("not yet") : Future.succeededFuture(forms.toString());
    }

    @Override
    public Future<Forms> echo(Forms forms) {
      return Future.succeededFuture(forms);
    }

    @Override
    public Future<Set<String>> steps() {
      return Future.succeededFuture(new LinkedHashSet<>(STEPS));
    }

    @Override
    public Future<HashMap<String, Integer>> minutes() {
      return Future.succeededFuture(Program.minutes());
    }

    @Override
    public Future<String> join(List<String> texts) {
      return Future.succeededFuture(String.join("+", texts));
    }

    @Override
    public Future<String> showAny(Object any) {
      return Future.succeededFuture(any.toString());
    }
  }

  /** A build that has another digest for a step, or another order for a set, blocks the run. */
  public static final class JobActor extends WorkflowActor<Forms, String> implements Job {
    static final Signal<Boolean> GO = Signal.of("go", Boolean.class);
    static final WorkflowDeclaration<Forms, String> JOB =
        WorkflowDeclaration.named(Forms.class, String.class, JobActor::run).signals(GO).keepFor(CENTURY);

    public JobActor() {
      super(JOB);
    }

    private static String run(Flow flow, Forms input) {
      Forms echoed = flow.callTask("echo", Worker.class, worker -> worker.echo(input)).await();
      flow.call("count", Store.class, "store/undos", store -> store.countMap(minutes()))
          .undo(store -> store.note("undo", echoed)).await();
      String any = flow.callTask("any", Worker.class, worker -> worker.showAny(List.of(new Trial(3)))).await();
      List<String> order = new ArrayList<>(input.groups().set());
      order.addAll(flow.callTask("steps", Worker.class, Worker::steps).await());
      order.addAll(flow.callTask("minutes", Worker.class, Worker::minutes).await().keySet());
      String before = flow.callTask("before", Worker.class, worker -> worker.join(order)).await();
      flow.signal(GO).await();
      String after = flow.callTask("after", Worker.class, worker -> worker.join(order)).await();
      return String.join("; ", input.toString(), echoed.toString(), any, before, after);
    }

    @Override
    public Future<Void> go() {
      return deliver(GO, true);
    }
  }
}
