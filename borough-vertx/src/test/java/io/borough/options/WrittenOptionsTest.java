package io.borough.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.borough.testing.UnitTest;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Options as people write them give the options of the clean form, or a refusal that names the cause. */
@UnitTest
class WrittenOptionsTest {
  private static BoroughOptions read(String json) {
    return new BoroughOptions(new JsonObject(json.replace('\'', '"')));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'security.insecure':true}                            | {'security':{'insecure':true}}
      {'raft.fsync':false,'raft':{'auditMs':200}}           | {'raft':{'fsync':false,'auditMs':200}}
      {'raft':{'fsync':false},'raft.fsync':false}           | {'raft':{'fsync':false}}
      {'raft':null,'raft.fsync':false,'raft.auditMs':null}  | {'raft':{'fsync':false}}
      {'transport':'sockets','role':' Client '}             | {'transport':'SOCKETS','role':'CLIENT'}
      {'port':' 7001','shards':4.0,'raft.fsync':'False'}    | {'port':7001,'shards':4,'raft':{'fsync':false}}
      {'base':[' a:1','b:2 '],'host':'h ','zone':' z'}      | {'base':['a:1','b:2'],'host':'h','zone':'z'}
      {'security.httpToken':'t\\r\\n'}                      | {'security':{'httpToken':'t'}}
      {'requestTimeoutMs':'30s','startTimeoutMs':'1m30s'}   | {'requestTimeoutMs':30000,'startTimeoutMs':90000}
      {'requestTimeoutMs':'1.5 s','startTimeoutMs':'1h'}    | {'requestTimeoutMs':1500,'startTimeoutMs':3600000}
      {'requestTimeoutMs':'250ms','startTimeoutMs':'2 min'} | {'requestTimeoutMs':250,'startTimeoutMs':120000}
      {'requestTimeoutMs':'250'}                            | {'requestTimeoutMs':250}
      {'placement.replaceAfterMs':'2 days'}                 | {'placement':{'replaceAfterMs':172800000}}
      {'raft':{'segmentBytes':'64MiB'}}                     | {'raft':{'segmentBytes':67108864}}
      {'maxKeyBytes':'1.5 kib','maxValueBytes':'2MB'}       | {'maxKeyBytes':1536,'maxValueBytes':2000000}
      {'storage.minFreeBytes':'5Gi','maxKeyBytes':'9B'}     | {'storage':{'minFreeBytes':5368709120},'maxKeyBytes':9}
      {'storage.scrubBytesPerSecond':'1 MiB/s'}             | {'storage':{'scrubBytesPerSecond':1048576}}
      """)
  void anotherSpellingGivesTheSameOptions(String written, String clean) {
    assertThat(read(written).toJson()).isEqualTo(read(clean).toJson());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'stream':{'yielding-uploads':true}}       | stream.yielding-uploads: this option was deleted
      {'stream':{'refuseSpentSources':true}}     | stream.refuseSpentSources: this option was deleted
      {'borough.raft.fsinc':true}                | borough.raft.fsinc: there is no such option
      {'raft':{'fsync':true},'raft.fsync':false} | raft.fsync: is given twice
      {'raft.fsink':true}                        | raft.fsink: there is no such option
      {'port.x':1}                               | port.x: there is no such option
      {'raft':1,'raft.fsync':true}               | raft: must be an object
      {'dataDir':'~/data'}                       | dataDir: "~/data" begins with ~
      {'security.keyPath':'~ada/key.pem'}        | security.keyPath: "~ada/key.pem" begins with ~
      {'dataDir':'data '}                        | dataDir: "data " begins or ends with a blank
      {'dataDir':'$HOME/data'}                   | dataDir: $HOME is not replaced
      {'dataDir':'/srv/${POD:-a}/data'}          | dataDir: ${POD:-a} is not replaced
      {'security':{'httpToken':'${TOKEN}'}}      | security.httpToken: is the name of a variable
      {'security':{'httpToken':'$TOKEN'}}        | security.httpToken: is the name of a variable
      {'security':{'httpToken':'{{ .token }}'}}  | security.httpToken: is the name of a variable
      {'security':{'httpToken':' '}}             | security.httpToken: has only blanks
      {'advertisedHost':'$(POD).borough'}        | advertisedHost: $(POD) is not replaced
      {'zone':'${ZONE}'}                         | zone: ${ZONE} is not replaced
      {'base':['::1:7001']}                      | base: "::1:7001" is not host:port; an IPv6 address needs brackets
      {'requestTimeoutMs':'64MiB'}               | requestTimeoutMs: must be a time
      {'requestTimeoutMs':'1,5s'}                | requestTimeoutMs: must be a time
      {'requestTimeoutMs':'0.5ms'}               | requestTimeoutMs: must be a whole number of milliseconds
      {'requestTimeoutMs':'2h'}                  | requestTimeoutMs: 7200000 is not within
      {'maxValueBytes':'30s'}                    | maxValueBytes: must be a size
      {'maxValueBytes':'2M'}                     | maxValueBytes: "2M" is ambiguous: write 2MiB or 2MB
      {'maxValueBytes':'4GiB'}                   | maxValueBytes: 4294967296 is not within
      {'raft.segmentBytes':'99999999999TiB'}     | raft.segmentBytes: "99999999999TiB" is too large
      {'shards':'3s'}                            | shards: must be a whole number
      """)
  void whatCannotBeReadIsRefusedWithItsCause(String written, String message) {
    assertThatIllegalArgumentException().isThrownBy(() -> read(written)).withMessageStartingWith(message);
  }

  @Test
  void aSetterRefusesWhatOnlyAShellWouldReplace() {
    assertThatIllegalArgumentException().isThrownBy(() -> new BoroughOptions().setDataDir("~/data"))
        .withMessageContaining("./~/data");
  }

  @Test
  void textsThatOnlyResembleAVariableAreKept() {
    for (String token : new String[] {"a${b}c", "$2a$10$abc", "$ecret", "$X7K2Q9", "~x"}) {
      assertThat(read("{'security':{'httpToken':'" + token + "'}}").getSecurity().getHttpToken()).isEqualTo(token);
    }
    for (String path : new String[] {"./~/data", "a~", "/srv/a$b", "C:/$Data/my data"}) {
      assertThat(read("{'dataDir':'" + path + "'}").getDataDir()).isEqualTo(path);
    }
    assertThat(new RequestOptions(JsonObject.of("requestId", " ${id}")).getRequestId()).isEqualTo(" ${id}");
  }

  @Test
  void theGivenJsonIsNotChanged() {
    JsonObject json = new JsonObject(Map.of("raft", Map.of("auditMs", 200), "raft.fsync", false));

    assertThat(new BoroughOptions(json).getRaft().isFsync()).isFalse();
    assertThat(json.getJsonObject("raft").fieldNames()).containsExactly("auditMs");
  }
}
