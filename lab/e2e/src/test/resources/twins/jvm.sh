saved() { cmp -s /witness/value /data/value; }
run() { exec /jdk/bin/java -Xmx16m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp /scripts dev.highlander.e2e.SavingProgram; }
