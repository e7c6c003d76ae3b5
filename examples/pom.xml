<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.borough</groupId>
    <artifactId>borough-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>borough-examples</artifactId>
  <name>borough-examples</name>
  <description>Programs that run, and from which the README's snippets are taken</description>

  <properties>
    <module.name>io.borough.examples</module.name>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <demo.flags>${borough.jvmFlags} ${borough.jvmFlags.thisJava} ${demo.logging} ${demo.home} ${demo.modes}</demo.flags>
    <!-- The example says itself what goes wrong; its libraries warn of every connection to the node that it kills. -->
    <demo.logging>-Dorg.slf4j.simpleLogger.defaultLogLevel=off</demo.logging>
    <demo.main>io.borough.examples.cluster.Main</demo.main>
    <demo.home>"-Dborough.home=${borough.home}"</demo.home>
    <!-- With -Dsecure the cluster has certificates and a token. -->
    <secure>false</secure>
    <!-- With -Ddemo.keep the cluster stays up after its checks, until Ctrl-C. -->
    <demo.keep>false</demo.keep>
    <demo.modes>-Dborough.secure=${secure} -Ddemo.keep=${demo.keep}</demo.modes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-cluster</artifactId>
    </dependency>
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
      <artifactId>vertx-config</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-launcher-application</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- The cluster example starts its nodes with the borough command. -->
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-tools</artifactId>
      <scope>runtime</scope>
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
      <groupId>io.borough</groupId>
      <artifactId>borough-s3</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-tools</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- Vert.x uses this tracer only when its options ask for tracing, so other tests run without it. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-opentelemetry</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For "borough ca", when ClusterExampleTest starts the command from its class path. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For the browser of borough-tools' test fixtures. -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-http</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-remote-driver</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>borough-examples</finalName>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes combine.children="append">
              <include>starter/src/*/java/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <borough.home>${borough.home}</borough.home>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>example</id>
      <activation>
        <property>
          <name>example</name>
        </property>
      </activation>
      <properties>
        <demo.main>io.borough.examples.${example}</demo.main>
      </properties>
    </profile>
    <profile>
      <id>demo</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>cluster</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <commandlineArgs>${demo.flags} -classpath %classpath ${demo.main}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
