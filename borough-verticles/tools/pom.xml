<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.borough</groupId>
    <artifactId>borough-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>borough-tools</artifactId>
  <name>borough-tools</name>
  <description>The borough command, with its load generator and offline commands, and the distribution</description>

  <properties>
    <module.name>io.borough.tools</module.name>
    <javadoc.lint>none</javadoc.lint> <!-- this module has no API -->
    <exec.skip>${classArchive.skip}</exec.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <!-- For "borough ca". Optional: a node runs without it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- For the distribution. Optional: only targets in S3 need the AWS SDK. -->
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-s3</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <!-- For the distribution, so that "borough node" can deploy workflows, and for the workflows of "borough bench". -->
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-workflows</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- For the distribution and the tests. Optional: an application that runs the command brings its own logging. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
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
    <!-- Reads the files for Kubernetes. -->
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Drives Chromium in the tests of pages. -->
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
    <plugins>
      <!-- The long classes of the package cluster start before the short ones of cli, so that the JVMs end together. -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <runOrder>reversealphabetical</runOrder>
        </configuration>
      </plugin>
      <!-- The examples' tests fork nodes too. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- The distribution lies outside this module's target folder. It is deleted by "clean" and before each assembly,
           because a jar of an earlier version beside the new one would be loaded. -->
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <configuration>
          <filesets>
            <fileset>
              <directory>${borough.home}</directory>
            </fileset>
          </filesets>
        </configuration>
        <executions>
          <execution>
            <id>old-distribution</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/dist/assembly.xml</descriptor>
              </descriptors>
              <outputDirectory>${borough.home.parent}</outputDirectory>
              <finalName>borough</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <delimiters>
                <delimiter>@{*}</delimiter>
              </delimiters>
              <escapeString>\</escapeString>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- For the Java that builds; nothing depends on it, so that a build without a shell goes on. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>class-archive</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${borough.home}/bin/borough</executable>
              <arguments>
                <argument>archive</argument>
              </arguments>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
                <!-- The node lives for seconds, and the archive holds no compiled code. -->
                <JAVA_OPTS>-XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.log.io.borough=warn
                  -Dorg.slf4j.simpleLogger.log.borough.audit=warn</JAVA_OPTS>
              </environmentVariables>
              <successCodes>
                <successCode>0</successCode>
                <successCode>1</successCode>
                <successCode>2</successCode>
              </successCodes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- An application needs no distribution, and one that exists stays as it is. -->
      <id>libraries</id>
      <activation>
        <property>
          <name>libraries</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>old-distribution</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>distribution</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>class-archive</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
