import io.borough.BlobStream;
import io.borough.Borough;
import io.borough.Partition;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.file.OpenOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** A blob is read as it was when it was opened, and the source of a refused upload serves another. */
public final class Program {
  private static final Buffer KEY = Buffer.buffer("film");
  private static final Buffer TOO_LONG = Buffer.buffer("k".repeat(2_000));

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Path home = Files.createDirectories(Path.of(folder));
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, new BoroughOptions().setDataDir(home.resolve("node").toString())
        .setShards(1).setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000));
    try {
      await(borough.start());
      Partition films = borough.partition("films");
      BlobStream[] opened = new BlobStream[2];
      for (int i = 0; i < opened.length; i++) {
        Path path = Files.writeString(home.resolve("film" + i), String.valueOf(i).repeat(500_000));
        AsyncFile file = await(vertx.fileSystem().open(path.toString(), new OpenOptions()));
        report.accept("stored-" + i, "" + await(films.putBlob(TOO_LONG, file).recover(e -> films.putBlob(KEY, file))));
        await(file.close());
        opened[i] = await(films.getBlob(KEY));
      }
      await(films.deleteBlob(KEY));
      report.accept("replaced", shown(opened[0]));
      await(films.putBlob(TOO_LONG, opened[1]).recover(e -> films.putBlob(KEY, opened[1])));
      report.accept("deleted-and-copied", shown(await(films.getBlob(KEY))));
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  private static String shown(BlobStream blob) throws Exception {
    String text = await(blob.collect(Collectors.mapping(Buffer::toString, Collectors.joining())));
    return text.length() + " bytes of " + text.chars().distinct().mapToObj(Character::toString).toList();
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(2, TimeUnit.MINUTES);
  }
}
