<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>counter</artifactId>
  <version>1.0.0-SNAPSHOT</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Callers on the event bus name a service's arguments. -->
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <main.class>com.example.counter.Main</main.class>
    <http.port>8080</http.port> <!-- of "mvn compile exec:exec" -->
    <!-- The platform whose RocksDB library the jar gets, such as linux64; * is for all. See README.md. -->
    <natives>*</natives>
    <!-- These flags shorten the start of a node, in tests and in "mvn compile exec:exec". -->
    <flags.quick>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dio.netty.jfr.enabled=false</flags.quick>
    <!-- Otherwise Java warns of RocksDB's native code and of Netty's use of Unsafe. -->
    <flags.quiet>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</flags.quiet>
    <argLine>${flags.quick} ${flags.quiet}</argLine>

    <borough.version>0.1.0-SNAPSHOT</borough.version>
    <junit.version>6.1.3</junit.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Sets the versions of Borough, Vert.x, Netty, Jackson, Micrometer, Hazelcast and SLF4J. -->
      <dependency>
        <groupId>io.borough</groupId>
        <artifactId>borough-bom</artifactId>
        <version>${borough.version}</version>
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
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Further modules of Borough, such as borough-workflows, need no version. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-health-check</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-launcher-application</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>

    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>app</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <forceCreation>true</forceCreation> <!-- or a second build would start from the fat jar of the first -->
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- What is true of one library's jar, and not of the fat jar. -->
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/DEPENDENCIES</exclude>
                    <exclude>**/module-info.class</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.apache.ratis:ratis-thirdparty-misc</artifact>
                  <excludes>
                    <!-- Ratis has renamed its own Netty, but not these files, which would replace those of Vert.x's. -->
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/*/io.netty/**</exclude>
                    <exclude>META-INF/maven/org.jctools/**</exclude>
                    <exclude>org/jspecify/**</exclude> <!-- Borough brings these annotations too -->
                  </excludes>
                </filter>
                <filter>
                  <artifact>com.hazelcast:hazelcast</artifact>
                  <excludes>
                    <!-- Hazelcast has done the same with its own Jackson. -->
                    <exclude>META-INF/FastDoubleParser-LICENSE</exclude>
                    <exclude>META-INF/maven/com.fasterxml.jackson.core/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.rocksdb:rocksdbjni</artifact>
                  <includes>
                    <include>org/**</include>
                    <include>librocksdbjni-${natives}.*</include>
                  </includes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <!-- Several libraries have a file of each of these names. -->
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/io.netty.versions.properties</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>ratis-version.properties</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Main-Class>${main.class}</Main-Class>
                    <Multi-Release>true</Multi-Release>
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                  </manifestEntries>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>default-cli</id> <!-- "mvn compile exec:exec" runs one node from target/classes -->
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <commandlineArgs>
                ${flags.quick} ${flags.quiet} -Dhttp.port=${http.port} -cp %classpath ${main.class}
                --conf conf/config.json
              </commandlineArgs>
              <inheritIo>true</inheritIo>
            </configuration>
          </execution>
          <execution>
            <id>class-archive</id> <!-- for jvm.options; -Dexec.skip leaves it out -->
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <commandlineArgs>
                -XX:ArchiveClassesAtExit=target/app.jsa -XX:TieredStopAtLevel=1 -Dio.netty.jfr.enabled=false
                -cp target/app.jar io.borough.verticles.TrainingRun
              </commandlineArgs>
              <outputFile>${project.build.directory}/app.jsa.log</outputFile>
              <successCodes>0,1</successCodes> <!-- no node starts from a jar for another platform -->
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
