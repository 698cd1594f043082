import dev.highlander.ownership.Highlander;

public class Leader {
    public static void main(String[] args) throws InterruptedException {
        try (var highlander = Highlander.connect(args[0])) {
            var leader = highlander.awaitLeadership("my-service");
            System.out.println("leading with epoch " + leader.epoch());
            while (leader.isHeld()) Thread.sleep(1000); // your work goes here
        }
    }
}
