/** The texts around all lessons in English. The lessons in report-ui/lesson/lessons/ have their own. */
export const lessonStepsEnglish = {
  "lesson-all": "Lessons",
  "lesson-all-text":
    "Each lesson asks what will happen, runs the real system in this page, and shows the moment that decides.",
  "lesson-next-lesson": "Next lesson:",
  "lesson-parts": "Parts of the lesson",
  "lesson-run-live":
    "Runs the real database code ({topology}) on simulated machines, here in this page. A seed decides all that is left to chance. Seeds are tried until one shows what the lesson is about.",
  "lesson-seed-shows": "Seed {seed} shows it, and gives the same run on every machine (fingerprint {fingerprint}).",
  "lesson-seeds-used": "Seeds tried: {tries}. None shows it in this build.",
  "lesson-reveal-moments": "Step through the run. The times are those of this run.",
  "lesson-run-others": "Run seed {seed} on the others",
  "lesson-promises": "its promises",
  "lesson-measured": "Measured over many runs",
  "lesson-measured-all": "All figures",
  "field-role": "role",
  "board-unsynced": "not durable",
  "board-in-use": "SSTables in use",
  "board-on-disk": "files on its disk",
  "figure-lost-writes": "writes lost in this run",
  "figure-failed-reads": "failed reads in this run",
  "figure-stale-reads": "outdated reads in this run",
} as const;

/** The same in Simplified Chinese. */
export const lessonStepsChinese: Readonly<Record<keyof typeof lessonStepsEnglish, string>> = {
  "lesson-all": "教程",
  "lesson-all-text": "每个教程先请你预测结果，再在本页中运行真实的系统，然后指出决定结果的那一刻。",
  "lesson-next-lesson": "下一个教程：",
  "lesson-parts": "教程的各个部分",
  "lesson-run-live":
    "就在本页中，用模拟的机器运行真实的数据库代码（{topology}）。一切随机因素都由种子决定。逐个尝试种子，直到有一个展示出本教程的主题。",
  "lesson-seed-shows": "种子 {seed} 展示了它，在任何机器上都得到同样的运行（指纹 {fingerprint}）。",
  "lesson-seeds-used": "已尝试的种子数：{tries}。在此构建中没有种子展示出它。",
  "lesson-reveal-moments": "逐步查看这次运行。所有时间都取自本次运行。",
  "lesson-run-others": "在其他设计上运行种子 {seed}",
  "lesson-promises": "它的承诺",
  "lesson-measured": "多次运行的测量结果",
  "lesson-measured-all": "全部指标",
  "field-role": "角色",
  "board-unsynced": "尚未落盘",
  "board-in-use": "正在使用的 SSTable",
  "board-on-disk": "磁盘上的文件",
  "figure-lost-writes": "本次丢失的写入",
  "figure-failed-reads": "本次失败的读取",
  "figure-stale-reads": "本次读到旧值的次数",
};
