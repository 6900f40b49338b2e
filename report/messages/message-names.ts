/** The words in the names of network messages, in English. The names that a protocol gives are not translated. */
export const messageNamesEnglish = {
  "message-name": "{name:word}",
  "message-name-ok": "{name:word} ok",
  "message-name-ok-detail": "{name:word} → {detail}",
  "message-name-granted": "{name:word} granted",
  "message-name-refused": "{name:word} refused",
  "message-name-refused-detail": "{name:word} refused: {detail}",
  "message-name-reply": "{name:word} reply",
  "word-heartbeat": "heartbeat",
  "word-vote": "vote",
  "word-pre-vote": "pre-vote",
  "word-snapshot chunk": "snapshot chunk",
  "word-snapshot end": "snapshot end",
  "word-WAL entry": "WAL entry",
} as const;

export const messageNamesChinese: Readonly<Record<keyof typeof messageNamesEnglish, string>> = {
  "message-name": "{name:word}",
  "message-name-ok": "{name:word} 成功",
  "message-name-ok-detail": "{name:word} → {detail}",
  "message-name-granted": "{name:word} 获准",
  "message-name-refused": "{name:word} 被拒绝",
  "message-name-refused-detail": "{name:word} 被拒绝：{detail}",
  "message-name-reply": "{name:word} 响应",
  "word-heartbeat": "心跳",
  "word-vote": "投票",
  "word-pre-vote": "预投票",
  "word-snapshot chunk": "快照分块",
  "word-snapshot end": "快照结束",
  "word-WAL entry": "WAL 条目",
};
