<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.borough</groupId>
  <artifactId>borough-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>borough</name>
  <description>Replicated, durable partitions that live where their handlers run: a toolkit for Vert.x</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <modules>
    <module>borough-vertx</module>
    <module>borough-verticles</module>
    <module>borough-verticles/s3</module>
    <module>borough-verticles/junit5</module>
    <module>borough-verticles/workflows</module>
    <module>borough-verticles/tools</module>
    <module>borough-verticles/cluster</module>
    <module>borough-verticles/bom</module>
    <!-- The profile whole-build has the modules that no application needs. -->
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Stands in every jar instead of the time of the build, so that two builds of one commit are the same bytes. -->
    <project.build.outputTimestamp>2027-01-08T00:00:00Z</project.build.outputTimestamp>
    <!-- The distribution, which borough-tools assembles and the examples start. -->
    <borough.home>${borough.home.parent}/borough</borough.home>
    <borough.home.parent>${maven.multiModuleProjectDirectory}/borough-verticles/target</borough.home.parent>
    <!-- The .tar.gz is packed for its tests, which need -Pcluster, and in the profiles archive and release. -->
    <archive.skip>true</archive.skip>
    <!-- An archive of classes takes half a minute, which the few processes of the first tier and of the demo do not win
         back. Otherwise the distribution gets it with -DskipTests, -Dtest, -Pcluster and -Pfaults. -->
    <classArchive.skip>true</classArchive.skip>
    <!-- The linters prove nothing about a fresh clone. They run with -Pquick, -Pcluster and -Pfaults. -->
    <linters.skip>true</linters.skip>
    <checkstyle.skip>${linters.skip}</checkstyle.skip>
    <spotless.check.skip>${linters.skip}</spotless.check.skip>

    <!-- Each library is at its newest release, unless a comment beside it says what blocks that one. -->
    <!-- What runs. borough-bom gives an application these versions, down to Hazelcast's, and SLF4J's. -->
    <vertx.version>5.2.5</vertx.version>
    <vertx-auth-jwt.version>5.2.3</vertx-auth-jwt.version> <!-- not published at 5.2.4 or 5.2.5 -->
    <vertx-config.version>5.2.4</vertx-config.version> <!-- not published at 5.2.5 -->
    <!-- Not published at 5.2.5, and its parent pom not at 5.2.4. -->
    <vertx-opentelemetry.version>5.2.3</vertx-opentelemetry.version>
    <!-- 5.2.5 needs vertx-eventbus-bridge-common, which is not published at 5.2.5. -->
    <vertx-web.version>5.2.4</vertx-web.version>
    <netty.version>4.2.22.Final</netty.version>
    <!-- Not Jackson 3: users' codecs and Vert.x's DatabindCodec are written for Jackson 2. -->
    <jackson.version>2.23.1</jackson.version>
    <jspecify.version>1.0.1</jspecify.version>
    <micrometer.version>1.18.1</micrometer.version>
    <!-- Members of different minor versions do not join, so a new one needs a stop of all nodes on the event bus. -->
    <hazelcast.version>5.7.0</hazelcast.version>
    <!-- Check each row of docs/internals/ratis.md with another version. RatisVersion names these three. -->
    <ratis.version>3.3.1</ratis.version>
    <ratis-metrics-default.version>3.3.0</ratis-metrics-default.version> <!-- not published at 3.3.1 -->
    <ratis.thirdparty.version>1.1.2</ratis.thirdparty.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <!-- A node sends its tables to nodes of the release before: RocksSettings fixes their format. -->
    <rocksdb.version>11.14.0</rocksdb.version>
    <!-- The console's charts. The gateway reads this version from the webjar. -->
    <uplot.version>1.6.30</uplot.version>
    <awssdk.version>2.61.10</awssdk.version>
    <picocli.version>4.7.7</picocli.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <slf4j.version>2.0.20</slf4j.version>

    <!-- What a JVM that runs a node is given: here only. The launcher is filled in from it, and tests that fork a node
         find it, with single blanks between, in the system property borough.jvmFlags. -->
    <borough.jvmFlags>${flags.access} ${flags.management} ${flags.runtime}</borough.jvmFlags>
    <flags.runtime>${flags.threads} ${flags.output} ${flags.libraries}</flags.runtime>
    <!-- Hazelcast asks for these; it warns and is slower without them. -->
    <flags.access>--add-modules=java.se ${flags.access.internal} ${flags.access.lang} ${flags.access.nio}</flags.access>
    <flags.access.internal>--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED</flags.access.internal>
    <flags.access.lang>--add-opens=java.base/java.lang=ALL-UNNAMED</flags.access.lang>
    <flags.access.nio>--add-opens=java.base/sun.nio.ch=ALL-UNNAMED</flags.access.nio>
    <flags.management>${flags.management.sun} ${flags.management.jdk} ${flags.phoneHome}</flags.management>
    <flags.management.sun>--add-opens=java.management/sun.management=ALL-UNNAMED</flags.management.sun>
    <flags.management.jdk>--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED</flags.management.jdk>
    <flags.phoneHome>-Dhazelcast.phone.home.enabled=false</flags.phoneHome>
    <flags.threads>${flags.commonPool} ${flags.recorder}</flags.threads>
    <!-- Otherwise Netty loads the flight recorder's metadata on an event loop, with its first buffer. -->
    <flags.recorder>-Dio.netty.jfr.enabled=false</flags.recorder>
    <!-- With two cores the common pool has one thread, and then a CompletableFuture starts one for each step. -->
    <flags.commonPool>-Djava.util.concurrent.ForkJoinPool.common.parallelism=2</flags.commonPool>
    <!-- Stdout is for the line that says that a node is ready: the JVM's own words go to stderr with the log. -->
    <flags.output>-Xlog:disable -Xlog:all=warning:stderr -XX:+DisplayVMOutputToStderr ${flags.logging}</flags.output>
    <flags.logging>-D${flags.logging.vertx} -Dhazelcast.logging.type=slf4j</flags.logging>
    <flags.logging.vertx>vertx.logger-delegate-factory-class-name=${flags.logging.factory}</flags.logging.vertx>
    <flags.logging.factory>io.vertx.core.logging.SLF4JLogDelegateFactory</flags.logging.factory>
    <!-- Otherwise Java warns of native code (RocksDB) and of Unsafe (Netty, JCTools). -->
    <flags.libraries>${flags.native} ${flags.unsafe}</flags.libraries>
    <flags.native>--enable-native-access=ALL-UNNAMED</flags.native>
    <flags.unsafe>--sun-misc-unsafe-memory-access=allow</flags.unsafe>
    <!-- The first of three tiers: -Pcluster adds the other tests of nodes and processes, -Pfaults the long ones. -->
    <tests.tags>unit | smoke</tests.tags>
    <tests.excludedTags>second-tier | long</tests.excludedTags>
    <!-- JVMs that run tests at the same time, class by class. On two cores more of them starve each other's nodes. -->
    <tests.forks>2</tests.forks>
    <!-- For the modules whose first tier is mostly unit tests. Only a single JVM runs classes side by side. -->
    <tests.fewForks>1</tests.fewForks>
    <!-- What tests print is in target/test-logs (TestLogs). With false it is on the console too. -->
    <tests.quiet>true</tests.quiet>
    <!-- Of all random tests, and of the test kit's clusters. -->
    <borough.test.seed>1</borough.test.seed>
    <!-- Unit test classes that run at the same time in one JVM: twice the cores, since they mostly wait. -->
    <tests.parallelism>4</tests.parallelism>
    <!-- A test's JVM lives for minutes: the second compiler, and a collector that works beside the tests, would cost more
         processor time than they bring. With room from the start there are few full collections: beside the other JVMs
         one of them can take seconds, in which the nodes of a test lose their leaders. -->
    <tests.jvmFlags>${tests.compiler} -Dborough.strictInvariants=true -XX:+UseSerialGC -Xms1g -XX:MetaspaceSize=256m ${tests.pages}</tests.jvmFlags>
    <!-- Huge pages save processor time, above all in a virtual machine. Only Linux knows the flag. -->
    <tests.pages>-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</tests.pages>
    <!-- With the first compiler alone the JVM reserves only 48 MiB for code, which the second tier fills. -->
    <tests.compiler>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</tests.compiler>

    <!-- What tests. borough-junit5 also runs on JUnit 5.14, so it uses no API that only JUnit 6 has. -->
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <cron-utils.version>9.2.1</cron-utils.version>
    <reactive-streams.version>1.0.4</reactive-streams.version>
    <testng.version>7.13.0</testng.version>
    <rxjava.version>3.1.12</rxjava.version>
    <mutiny.version>3.3.2</mutiny.version>
    <archunit.version>1.5.1</archunit.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <s3proxy.version>4.1.0</s3proxy.version> <!-- the newest for which a jar with its dependencies resolves -->
    <!-- Its jar has 100 MB, which a build that runs no test against it does not download. -->
    <s3proxy.skip>true</s3proxy.skip>
    <!-- The same holds for the other logging backends and versions of libraries, on which tests start processes. -->
    <otherLibraries.skip>true</otherLibraries.skip>
    <selenium.version>4.55.0</selenium.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <checkstyle.version>14.6.0</checkstyle.version>
    <jacoco.version>0.8.16</jacoco.version>
    <logback.version>1.6.10</logback.version>
    <log4j.version>2.26.1</log4j.version>
    <jmh.version>1.37</jmh.version>
    <!-- Only .ci/profile fetches it. -->
    <async-profiler.version>4.6</async-profiler.version>
    <!-- The benchmarks are compiled with -Pcluster, -Pfaults and -Pjmh. -->
    <jmh.skipCompile>true</jmh.skipCompile>
    <!-- Not classfile: the gRPC inside Ratis names annotations that are not on the class path. -->
    <compiler.lint>all,-classfile</compiler.lint>
    <!-- Not missing: it asks for a tag for every parameter, which the sentences explain. -->
    <javadoc.lint>all,-missing</javadoc.lint>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The first entry for an artifact wins: these stand before the import whose versions they replace. -->
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-core</artifactId>
        <version>${vertx.version}</version>
        <exclusions>
          <!-- Borough and its users' codecs use Jackson 2. -->
          <exclusion>
            <groupId>tools.jackson.core</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-auth-jwt</artifactId>
        <version>${vertx-auth-jwt.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-config</artifactId>
        <version>${vertx-config.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-opentelemetry</artifactId>
        <version>${vertx-opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-web</artifactId>
        <version>${vertx-web.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-web-common</artifactId>
        <version>${vertx-web.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-bridge-common</artifactId>
        <version>${vertx-web.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-eventbus-bridge-common</artifactId>
        <version>${vertx-web.version}</version>
      </dependency>
      <dependency>
        <groupId>com.hazelcast</groupId>
        <artifactId>hazelcast</artifactId>
        <version>${hazelcast.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-dependencies</artifactId>
        <version>${vertx.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-vertx</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-vertx</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-verticles</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-verticles</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-s3</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-tools</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-tools</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-junit5</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-workflows</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-grpc</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-common</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-api</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-default</artifactId>
        <version>${ratis-metrics-default.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-thirdparty-misc</artifactId>
        <version>${ratis.thirdparty.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>${uplot.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${awssdk.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sts</artifactId>
        <version>${awssdk.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>url-connection-client</artifactId>
        <version>${awssdk.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>

      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-api</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-sdk</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-sdk-trace</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-sdk-testing</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <!-- Only what speaks WebDriver to a driver that the test has started. Left out are Selenium Manager, which
           downloads browsers and sends statistics, and Selenium's own versions of OpenTelemetry and Byte Buddy. -->
      <dependency>
        <groupId>org.seleniumhq.selenium</groupId>
        <artifactId>selenium-http</artifactId>
        <version>${selenium.version}</version>
      </dependency>
      <dependency>
        <groupId>org.seleniumhq.selenium</groupId>
        <artifactId>selenium-remote-driver</artifactId>
        <version>${selenium.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams-tck-flow</artifactId>
        <version>${reactive-streams.version}</version>
      </dependency>
      <dependency>
        <groupId>org.testng</groupId>
        <artifactId>testng</artifactId>
        <version>${testng.version}</version>
      </dependency>
      <dependency>
        <groupId>io.reactivex.rxjava3</groupId>
        <artifactId>rxjava</artifactId>
        <version>${rxjava.version}</version>
      </dependency>
      <dependency>
        <groupId>io.smallrye.reactive</groupId>
        <artifactId>mutiny</artifactId>
        <version>${mutiny.version}</version>
      </dependency>
      <dependency>
        <groupId>com.cronutils</groupId>
        <artifactId>cron-utils</artifactId>
        <version>${cron-utils.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-generator-annprocess</artifactId>
        <version>${jmh.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Every module is tested with the same tools. -->
  <dependencies>
    <!-- Not used, nor inherited by users: javac warns when the annotations in Vert.x's classes are not there. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-codegen-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-codegen-json</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
      <!-- Tests log as the borough command does. -->
      <testResource>
        <directory>${maven.multiModuleProjectDirectory}/borough-verticles/tools/src/dist/conf</directory>
      </testResource>
    </testResources>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>

    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <version>1.10.2</version>
        </plugin>

        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
          <executions>
            <execution>
              <id>build-rules</id>
              <goals>
                <goal>enforce</goal>
              </goals>
              <configuration>
                <rules>
                  <requireJavaVersion>
                    <version>[25,)</version>
                  </requireJavaVersion>
                  <requireMavenVersion>
                    <version>[3.10,)</version>
                  </requireMavenVersion>
                  <dependencyConvergence/>
                  <requireUpperBoundDeps/>
                  <banDuplicatePomDependencyVersions/>
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <proc>none</proc>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:${compiler.lint}</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
        </plugin>

        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>

        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${borough.jvmFlags} ${tests.jvmFlags} -Xmx1g</argLine>
            <forkCount>${tests.forks}</forkCount>
            <reuseForks>true</reuseForks>
            <runOrder>alphabetical</runOrder> <!-- the longest classes are in the middle, and the JVMs end together -->
            <trimStackTrace>false</trimStackTrace>
            <statelessTestsetInfoReporter>
              <disable>${tests.quiet}</disable> <!-- two lines for each class; the module's results remain -->
            </statelessTestsetInfoReporter>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <groups>${tests.tags}</groups>
            <excludedGroups>${tests.excludedTags}</excludedGroups>
            <systemPropertyVariables>
              <borough.jvmFlags>${borough.jvmFlags}</borough.jvmFlags>
              <borough.test.seed>${borough.test.seed}</borough.test.seed>
              <borough.skipClassArchive>${classArchive.skip}</borough.skipClassArchive>
              <borough.testLogs>${project.build.directory}/test-logs</borough.testLogs>
              <borough.quietTests>${tests.quiet}</borough.quietTests>
              <!-- The tests' keys are throw-away ones, and the first compiler has no fast SHA-256 for 10,000 rounds. -->
              <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
            </systemPropertyVariables>
            <properties>
              <!-- A test that hangs fails by its name. -->
              <configurationParameters>
                junit.jupiter.execution.timeout.testable.method.default = 5 m
                junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
                junit.jupiter.execution.parallel.enabled = true
                junit.jupiter.execution.parallel.mode.default = same_thread
                junit.jupiter.execution.parallel.mode.classes.default = concurrent
                junit.jupiter.execution.parallel.config.strategy = fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism = ${tests.parallelism}
                junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${tests.parallelism}
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>

        <!-- Layout: what a program can put right, `mvn spotless:apply` puts right. Line breaks are the author's. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
              </includes>
              <importOrder>
                <order>\#,</order>
              </importOrder>
              <removeUnusedImports/>
              <indent>
                <spaces>true</spaces>
                <spacesPerTab>2</spacesPerTab>
              </indent>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
          <executions>
            <execution>
              <id>layout</id>
              <phase>verify</phase>
              <goals>
                <goal>check</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <id>whole-build</id>
      <activation>
        <property>
          <name>!libraries</name>
        </property>
      </activation>
      <modules>
        <module>examples</module>
        <module>borough-verticles/simulation</module>
        <module>borough-verticles/archive</module>
        <module>.ci</module>
      </modules>
    </profile>
    <profile>
      <!-- With -Dlibraries Maven builds only the artifacts of the BOM. The steps for tests get no phase, because Maven
           resolves the libraries of the tests for a step that is merely skipped. -->
      <id>libraries</id>
      <activation>
        <property>
          <name>libraries</name>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-enforcer-plugin</artifactId>
              <executions>
                <execution>
                  <id>build-rules</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <artifactId>maven-resources-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-testResources</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-testCompile</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-test</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <artifactId>maven-jar-plugin</artifactId>
              <executions>
                <execution>
                  <id>test-fixtures</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <groupId>com.diffplug.spotless</groupId>
              <artifactId>spotless-maven-plugin</artifactId>
              <executions>
                <execution>
                  <id>layout</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <id>without-tests</id>
      <activation>
        <property>
          <name>skipTests</name>
        </property>
      </activation>
      <properties>
        <classArchive.skip>false</classArchive.skip>
      </properties>
    </profile>
    <profile>
      <!-- A class that -Dtest names runs, whether it is of the first tier or of the second, and shows its output. -->
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <tests.tags/>
        <tests.excludedTags>long</tests.excludedTags>
        <tests.quiet>false</tests.quiet>
        <classArchive.skip>false</classArchive.skip>
        <otherLibraries.skip>false</otherLibraries.skip>
      </properties>
    </profile>
    <profile>
      <id>cluster</id>
      <properties>
        <linters.skip>false</linters.skip>
        <jmh.skipCompile>false</jmh.skipCompile>
        <tests.tags/>
        <tests.excludedTags>long</tests.excludedTags>
        <tests.fewForks>${tests.forks}</tests.fewForks>
        <classArchive.skip>false</classArchive.skip>
        <archive.skip>false</archive.skip>
        <s3proxy.skip>false</s3proxy.skip>
        <otherLibraries.skip>false</otherLibraries.skip>
      </properties>
    </profile>
    <profile>
      <id>faults</id>
      <properties>
        <linters.skip>false</linters.skip>
        <jmh.skipCompile>false</jmh.skipCompile>
        <tests.tags/>
        <tests.excludedTags/>
        <!-- Long tests print their progress and their figures. -->
        <tests.quiet>false</tests.quiet>
        <!-- Many long tests load all cores, and some bound a real time. -->
        <tests.forks>1</tests.forks>
        <classArchive.skip>false</classArchive.skip>
        <archive.skip>false</archive.skip>
        <s3proxy.skip>false</s3proxy.skip>
        <otherLibraries.skip>false</otherLibraries.skip>
      </properties>
    </profile>
    <profile>
      <!-- Unit tests and the checks of the source, without the distribution that the command and the demo start. -->
      <id>quick</id>
      <properties>
        <linters.skip>false</linters.skip>
        <tests.tags>unit</tests.tags>
        <tests.excludedTags>long</tests.excludedTags>
        <!-- Unit test classes run side by side in one JVM; another JVM would load and compile the same classes again. -->
        <tests.forks>1</tests.forks>
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <classArchive.skip>true</classArchive.skip>
        <maven.source.skip>true</maven.source.skip>
      </properties>
    </profile>
    <profile>
      <!-- Runs the cluster example (examples/pom.xml). With -DskipTests it compiles no test. -->
      <id>demo</id>
      <properties>
        <maven.test.skip>${skipTests}</maven.test.skip>
        <maven.source.skip>true</maven.source.skip>
        <classArchive.skip>true</classArchive.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <!-- Maven resolves the test-jars for the distribution and for the example, so they must exist, if empty. -->
            <plugin>
              <artifactId>maven-jar-plugin</artifactId>
              <configuration>
                <skip>false</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <!-- The demo runs with -q, so that its result is the last output. .mvn/jvm.config lets this line through. -->
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>announce</id>
                <inherited>false</inherited>
                <phase>validate</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <echo level="info">Building Borough. The first build takes a minute or two.</echo>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Adds the example with Kafka and PostgreSQL, whose libraries and programs no other module needs. -->
      <id>bridges</id>
      <modules>
        <module>examples/bridges</module>
      </modules>
    </profile>
    <profile>
      <id>archive</id>
      <properties>
        <archive.skip>false</archive.skip>
      </properties>
    </profile>
    <profile>
      <!-- Adds Javadoc, an SBOM and signatures to each artifact. Only the phase deploy uploads (docs/internals/releasing.md). -->
      <id>release</id>
      <properties>
        <archive.skip>false</archive.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>${javadoc.lint}</doclint>
              <failOnWarnings>true</failOnWarnings>
              <excludePackageNames>io.borough.impl:io.borough.impl.*</excludePackageNames>
              <detectJavaApiLink>false</detectJavaApiLink>
              <detectOfflineLinks>false</detectOfflineLinks>
              <legacyMode>true</legacyMode> <!-- the class path, as for the compiler -->
              <notimestamp>true</notimestamp>
              <bottom>Apache License 2.0</bottom>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <configuration>
              <outputFormat>json</outputFormat>
              <includeProvidedScope>false</includeProvidedScope>
            </configuration>
            <executions>
              <execution>
                <id>sbom</id>
                <phase>package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <configuration>
              <bestPractices>true</bestPractices>
            </configuration>
            <executions>
              <execution>
                <id>signatures</id>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.sonatype.central</groupId>
            <artifactId>central-publishing-maven-plugin</artifactId>
            <version>0.12.0</version>
            <extensions>true</extensions>
            <configuration>
              <autoPublish>false</autoPublish>
              <excludeArtifacts>
                <excludeArtifact>borough-examples</excludeArtifact>
                <excludeArtifact>borough-simulation</excludeArtifact>
                <excludeArtifact>borough-archive</excludeArtifact>
                <excludeArtifact>borough-checkstyle</excludeArtifact>
              </excludeArtifacts>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
